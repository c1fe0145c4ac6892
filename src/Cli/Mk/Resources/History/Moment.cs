using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.LeaderElection;

namespace MiniKube.Cli.Mk.Resources.History;

/// <summary>A revision of the store, at which objects can be listed. The store records no times, so a time is found with the Leases in
/// kube-system: leaders renew them every few seconds. A lone leader does not, so the Leases of nodes tell the time then.</summary>
/// <param name="Time">The last renewal up to this revision; null if it is not known.</param>
public sealed record Moment(long Revision, DateTimeOffset? Time = null)
{
    public const string Forms =
        "an age (5m), a time (14:03:20, \"2026-01-31 14:03:20\" or 2026-01-31T14:03:20Z) or a resource version";

    public const string Help = Forms + "; times are accurate to about 3 seconds, or 10 with one control-plane machine";

    public const string DeletedTypeHint = "To read the earlier objects of a deleted CustomResourceDefinition, create it again.";

    private const string NodeLeases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases?limit=20";

    /// <summary>Represents the present for users who cannot read Leases. Each list is read at the latest revision.</summary>
    private static readonly Moment Latest = new(long.MaxValue);

    public static async Task<Moment> NowAsync(ApiSession session, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(session, null, cancellationToken) ?? throw new CommandException("the server has no current revision");
        }
        catch (StatusException e) when (e.IsForbidden)
        {
            return Latest;
        }
    }

    /// <param name="text">One of the <see cref="Forms"/>.</param>
    /// <exception cref="CommandException">The text is malformed, or in the future.</exception>
    public static async Task<Moment> FindAsync(ApiSession session, string text, TimeProvider time, CancellationToken cancellationToken)
    {
        var now = await NowAsync(session, cancellationToken);
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision))
        {
            if (revision == 0) throw new CommandException($"invalid moment \"{text}\": resource versions start at 1");
            return revision <= now.Revision ? new(revision) : throw new CommandException($"the latest revision is {now.Revision}");
        }

        var wanted = TimeOf(text, time.GetLocalNow());
        if (now == Latest)
            throw new CommandException("an age or a time requires permission to list leases in the namespace kube-system; "
                + "use a resource version instead, such as the metadata.resourceVersion of an object or an event");
        var found = await SearchAsync(wanted, now, r => ReadAsync(session, r, cancellationToken));
        if (found.Time > wanted)
            await Console.Error.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"Warning: the history does not go back to {wanted.ToLocalTime():yyyy-MM-dd HH:mm:ss}; it begins at {found}"),
                CancellationToken.None);
        else if (wanted - found.Time > TimeSpan.FromMinutes(1))
            await Console.Error.WriteLineAsync($"Warning: no Lease was renewed for a while after {found}, so the result may include "
                + "later changes; a resource version is exact", CancellationToken.None);
        return found;
    }

    /// <summary>A time without a date is the last one that has passed. A time without a zone is local, as mk prints it.</summary>
    public static DateTimeOffset TimeOf(string text, DateTimeOffset now)
    {
        if (ShortDuration.TryParse(text) is { } age) return age < now - DateTimeOffset.UnixEpoch ? now - age : DateTimeOffset.UnixEpoch;
        if (TimeOnly.TryParseExact(text, ["H:mm", "H:mm:ss"], CultureInfo.InvariantCulture, DateTimeStyles.None, out var clock))
            return now - (TimeOnly.FromDateTime(now.DateTime) - clock);
        var hasDate = text is [_, _, _, _, '-', _, _, '-', _, _, 'T' or ' ', ..];
        if (!hasDate || !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var given))
            throw new CommandException($"invalid moment \"{text}\": it must be {Forms}");
        return given <= now ? given : throw new CommandException($"{text} is in the future");
    }

    /// <summary>The last revision whose time is not after the wanted one, by bisection. If the store has none, its oldest.</summary>
    /// <param name="read">Returns null for a revision that has been compacted.</param>
    public static async Task<Moment> SearchAsync(DateTimeOffset wanted, Moment now, Func<long, Task<Moment?>> read)
    {
        if (now.Time is null) throw new CommandException("kube-system has no Leases that tell the time; use a resource version instead");
        if (now.Time <= wanted) return now;
        var (before, found, after) = (0L, (Moment?)null, now);
        while (after.Revision - before > 1)
        {
            var middle = before + ((after.Revision - before) / 2);
            var moment = await read(middle);
            if (moment?.Time > wanted) after = moment;
            else (before, found) = (middle, moment);
        }

        return found?.Time is not null ? found : after;
    }

    /// <summary>Only collections can be read at a revision, so a single object is selected by its name.</summary>
    /// <exception cref="CommandException">The kind is not stored.</exception>
    public static string PathOf(ResourceTarget target, string? ns) => target.Type.Verbs.Contains("watch")
        ? target.Type.Path(ns) + (target.Name is { } name ? "?fieldSelector=" + Uri.EscapeDataString("metadata.name=" + name) : "")
        : throw new CommandException($"{target.Type.Named("").TrimEnd('/')} has no history");

    /// <summary>One object at this revision, or a table with its row.</summary>
    /// <exception cref="StatusException">404: it did not exist.</exception>
    public async Task<JsonObject> GetAsync(ApiSession session, ResourceTarget target, string path, string accept,
        CancellationToken cancellationToken) => await ListAsync(session, path, cancellationToken, accept) switch
        {
            var list when list["items"] is JsonArray and [JsonObject only] => only.DeepClone().AsObject(),
            var table when table["rows"] is JsonArray and [_] => table,
            _ => throw ApiErrors.NotFound(new GroupResource(target.Type.Group, target.Type.Plural), target.Name!),
        };

    /// <summary>The objects of a collection at this revision.</summary>
    public Task<JsonObject> ListAsync(ApiSession session, string path, CancellationToken cancellationToken,
        string accept = "application/json") => session.GetAsync(this == Latest ? path : At(path, Revision), cancellationToken, accept);

    public override string ToString() => this == Latest ? "now" : Time is { } time
        ? string.Create(CultureInfo.InvariantCulture, $"{time.ToLocalTime():yyyy-MM-dd HH:mm:ss} (revision {Revision})")
        : string.Create(CultureInfo.InvariantCulture, $"revision {Revision}");

    private static List<Lease> LeasesOf(JsonObject list) =>
        [.. (list["items"]?.AsArray() ?? []).Select(item => ApiJson.FromDocument<Lease>(item!.AsObject()))];

    private static string At(string path, long revision) => string.Create(CultureInfo.InvariantCulture,
        $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}resourceVersion={revision}&resourceVersionMatch=Exact");

    /// <summary>Empty for a user who may not list them. Times are then only as accurate as the leaders' rare renewals.</summary>
    private static async Task<List<Lease>> ReadNodeLeasesAsync(ApiSession session, long revision, CancellationToken cancellationToken)
    {
        try
        {
            return LeasesOf(await session.GetAsync(At(NodeLeases, revision), cancellationToken));
        }
        catch (StatusException e) when (e.IsForbidden)
        {
            return [];
        }
    }

    private static async Task<Moment?> ReadAsync(ApiSession session, long? revision, CancellationToken cancellationToken)
    {
        var path = BuiltInResources.Of<Lease>().Path("kube-system");
        try
        {
            var list = await session.GetAsync(revision is { } earlier ? At(path, earlier) : path, cancellationToken);
            var (found, leases) = (long.Parse((string)list["metadata"]!["resourceVersion"]!, CultureInfo.InvariantCulture), LeasesOf(list));
            if (leases.Exists(lease => lease.Annotations.ContainsKey(LeaderElectionOptions.LoneAnnotation)))
                leases.AddRange(await ReadNodeLeasesAsync(session, found, cancellationToken));
            return new Moment(found, leases.Max(lease => lease.Spec?.RenewTime?.Value));
        }
        catch (StatusException e) when (e.IsExpired)
        {
            return null;
        }
    }
}
