using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Dns.Custom;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Serving;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Dns;

/// <param name="Responses">For each of <see cref="DnsInputs.Corefiles"/>, those to its questions.</param>
internal sealed record DnsRecording(string Digest, Response[][] Responses)
{
    public const string Path = "Dns/responses.json.br";

    public static string DigestOfInputs => TwinFiles.Digest(string.Join('\n',
        [.. DnsInputs.Objects.Select(o => o.ToJsonString()), .. DnsInputs.Corefiles.Select(c => c.Lines + string.Join(',', c.Questions))]));
}

internal sealed record DnsComparison(string Lines, Question Question, Response Original, Response Ours)
{
    /// <summary>The name of the difference; null if the responses are equal.</summary>
    public string? Cause => Original == Ours ? null : Explain() ?? "unexplained";

    public bool IsAccepted => Cause is null || KnownDifference.IsListed("dns", Cause);

    public override string ToString() => $"{Question} [{Lines.ReplaceLineEndings(" ")}]\n  CoreDNS:  {Original}\n  MiniKube: {Ours}";

    private string? Explain()
    {
        var name = Question.Name;
        var hasOnlyAliases = Original is { Code: "NoError", Records: "" } || Original.Records == Ours.Records;
        if (name.Split('.')[0] is "out-nx" or "out-fail" or "ring" && hasOnlyAliases && Ours.Code != "NoError") return "alias-errors";

        var hasAlias = name.EndsWith(DnsInputs.Zone, StringComparison.Ordinal)
            && Ours.Records.Contains($"{name} CNAME", StringComparison.Ordinal);
        if (hasAlias && Original is { Code: "NoError", Records: "" } && Ours.Code == "NoError") return "alias-for-all-types";
        if (name is "kube-public.svc.cluster.local" or "10-244-1-2.none.pod.cluster.local") return "namespaces";
        if (Question.Size > 1232 && Ours is { IsTruncated: true, Records: not "" }) return "packet-size";
        if ((Original.Records, Ours.Records) is ("", "") && IsDeniedByType() && Original.Code != "ServFail" && Ours.Code != "ServFail")
            return "empty-answers";

        var isRewritten = Lines.StartsWith("rewrite", StringComparison.Ordinal) && Question.Type is "SRV" or "MX";
        if (isRewritten && Original.Records != "" && Ours.Records != "") return "rewritten-targets";
        return name == "slow.example" && (Original.Code, Ours.Code) is ("ServFail", "NoError") ? "slow-name-servers" : null;
    }

    /// <summary>For these questions, CoreDNS chooses between NXDOMAIN and an empty answer by the type, and not by the name.</summary>
    private bool IsDeniedByType() => Question switch
    {
        { Type: "SOA" } => Ours.Code == "NXDomain",
        { Type: "TXT", Name: "cluster.local" or "svc.cluster.local" or DnsInputs.Zone } => true,
        { Name: "dns-version.cluster.local" } or { Type: "PTR", Name: "nas" } => true,
        _ => Question.Type != "PTR" && Question.Name.EndsWith(".in-addr.arpa", StringComparison.Ordinal) && Ours.Code == "NoError",
    };
}

/// <summary>Asks our server the recorded questions, in this process. Only its way to the stand-in has sockets.</summary>
internal static class DnsReplay
{
    private const long Memory = 100_000_000;

    public static async Task<List<DnsComparison>> CompareAsync(DnsRecording recording)
    {
        if (recording.Digest != DnsRecording.DigestOfInputs)
            throw new InputException("the inputs have changed; record them again with ./mk compare dns --peer PATH");

        var records = await ReadRecordsAsync();
        var compared = await Task.WhenAll(DnsInputs.Corefiles.Zip(recording.Responses, (file, theirs) => AskAsync(records, file, theirs)));
        return [.. compared.SelectMany(ofFile => ofFile)];
    }

    private static async Task<ClusterRecords> ReadRecordsAsync()
    {
        using var api = new InMemoryApi();
        foreach (var item in DnsInputs.Objects) await api.ApplyAsync(item.ToJsonString());
        await using var client = api.Client("mk-dns");
        using var stop = new CancellationTokenSource();
        var watcher = new ClusterWatcher("cluster.local", Memory, NullLogger.Instance);
        var watching = watcher.RunAsync(client, TimeProvider.System, stop.Token);
        await watcher.WaitForSyncAsync(stop.Token);
        await stop.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return watcher.Records;
    }

    private static async Task<DnsComparison[]> AskAsync(ClusterRecords records, Corefile corefile, Response[] theirs)
    {
        await using var upstream = new StandInServer();
        var lines = corefile.Lines.Replace("UPSTREAM", $"{upstream.Address}", StringComparison.Ordinal);
        var settings = CustomSettings.Parse(new Dictionary<string, string> { ["user.override"] = lines }, records.Domain);
        using var forwarder = new Forwarder([upstream.Address], new NameServerClient(), TimeProvider.System, NullLogger.Instance);
        var metrics = new DnsMetrics(new MetricRegistry(), 53);
        var handler = new QueryHandler(() => records, forwarder, metrics, TimeProvider.System) { Settings = () => settings };
        return await Task.WhenAll(corefile.Questions.Zip(theirs, async (question, original) =>
        {
            var ours = await handler.AnswerAsync(DnsText.Query(question), IPAddress.Loopback, question.Size != Question.OverTcp, default);
            return new DnsComparison(corefile.Lines, question, original, DnsText.Read(ours!));
        }));
    }
}
