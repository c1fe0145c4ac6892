using Etcdserverpb;
using ClusterClient = Etcdserverpb.Cluster.ClusterClient;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>A member of a store, as seen from this machine.</summary>
/// <param name="Name">Empty until it has started for the first time.</param>
/// <param name="ClientUrl">Null until it has started for the first time.</param>
/// <param name="IsLeader">Only true if a quorum has confirmed the list of members.</param>
public sealed record StoreMemberState(
    ulong Id, string Name, string PeerUrl, string? ClientUrl, bool IsLearner, bool Responds, bool IsLeader)
{
    public bool Is(string nameOrPeerUrl) => nameOrPeerUrl.Length > 0 && (Name == nameOrPeerUrl || PeerUrl == nameOrPeerUrl);

    public override string ToString() => Name.Length > 0 ? $"{Name} ({PeerUrl})" : $"the member at {PeerUrl}";
}

/// <summary>Asks a store for its members, and each of them for its status. It remembers the members, so that it can go on when those
/// that it was given have left.</summary>
internal sealed class MemberSurvey(StoreTarget target)
{
    private List<string> _urls = [.. target.Members.Select(m => m.Url)];

    public StoreTarget Target => target;

    /// <summary>The URLs that are asked, for messages.</summary>
    public string Endpoints => string.Join(", ", _urls);

    /// <summary>Null if no member responds.</summary>
    public async Task<IReadOnlyList<StoreMemberState>?> ReadAsync(CancellationToken cancellationToken)
    {
        var answers = await AskAsync(_urls, cancellationToken);
        if (await ListAsync(answers, linearizable: false, cancellationToken) is not { } list) return null;
        var further = list.Members.SelectMany(m => m.ClientURLs.Take(1)).Except(_urls).ToList();
        _urls = [.. _urls, .. further];
        answers.AddRange(await AskAsync(further, cancellationToken));
        answers.RemoveAll(a => a.Status.Header.ClusterId != list.Header.ClusterId);
        var leader = answers.Find(a => a.Status.Leader == a.Status.Header.MemberId);
        var confirmed = leader is null ? null : await ListAsync([leader], linearizable: true, cancellationToken);
        return [.. (confirmed ?? list).Members.Select(member =>
        {
            var answer = answers.Find(a => a.Status.Header.MemberId == member.ID);
            return new StoreMemberState(member.ID, member.Name, member.PeerURLs[0], answer?.Url ?? member.ClientURLs.FirstOrDefault(),
                member.IsLearner || answer?.Status.IsLearner == true, answer is not null, confirmed is not null && answer == leader);
        })];
    }

    private async Task<List<Answer>> AskAsync(List<string> urls, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(urls.Select(async url =>
            await target.StatusAsync(new StoreEndpoint(url, url), cancellationToken) is { } status ? new Answer(url, status) : null));
        // A deposed leader may not know it yet.
        return [.. answers.OfType<Answer>().OrderByDescending(a => a.Status.RaftTerm).ThenByDescending(a => a.Status.RaftAppliedIndex)];
    }

    private async Task<MemberListResponse?> ListAsync(List<Answer> members, bool linearizable, CancellationToken cancellationToken)
    {
        var request = new MemberListRequest { Linearizable = linearizable };
        foreach (var member in members)
        {
            var list = await target.TryAskAsync(new StoreEndpoint(member.Url, member.Url),
                (calls, options) => new ClusterClient(calls).MemberListAsync(request, options), cancellationToken);
            if (list is not null) return list;
        }

        return null;
    }

    private sealed record Answer(string Url, StatusResponse Status);
}
