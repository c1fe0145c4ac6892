using System.Text.RegularExpressions;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Net.Client;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

/// <summary>
/// Dashboards and alerts for etcd must work: every metric of Debian's etcd exists with the same name and type, or is listed here.
/// </summary>
[Trait("Part", "long")]
public sealed class MetricsTests(RealEtcd real, OurProcess fresh) : IClassFixture<RealEtcd>, IClassFixture<OurProcess>, IDisposable
{
    /// <summary>Metrics of things that our store does not have.</summary>
    private static readonly string[] Absent =
    [
        "go_*", "promhttp_*", "etcd_server_go_version", "etcd_grpc_proxy_*", "etcd_debugging_store_*",
        "etcd_debugging_disk_backend_commit_*", "etcd_debugging_snap_save_marshalling_duration_seconds",
        "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds", "os_fd_limit", "os_fd_used", "etcd_server_client_requests_total",
    ];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_metric_of_etcd_is_here_or_named_as_absent()
    {
        await using var ours = new OurMember(_folder["data"], "--metrics=extensive");
        await ours.StartAsync();
        await PutAsync(ours.Channel);
        await PutAsync(real.Channel);
        var (mine, theirs) = (await FamiliesAsync(ours.Address), await FamiliesAsync(real.Address));
        Assert.True(theirs.Count > 90, $"{theirs.Count}");
        var wanted = theirs.Where(f => !IsAbsent(f.Key)).ToDictionary();
        Assert.Equal(wanted.OrderBy(f => f.Key),
            wanted.Select(f => KeyValuePair.Create(f.Key, mine.GetValueOrDefault(f.Key, "missing"))).OrderBy(f => f.Key));
        Assert.All(Absent, name => Assert.DoesNotContain(mine.Keys, k => Matches(name, k)));
        Assert.Equal("histogram", mine["grpc_server_handling_seconds"]);
    }

    /// <summary>Histograms have the same buckets as etcd's, so that quantiles can be compared.</summary>
    [Theory]
    [InlineData("etcd_disk_wal_fsync_duration_seconds")]
    [InlineData("etcd_disk_backend_commit_duration_seconds")]
    [InlineData("etcd_disk_backend_defrag_duration_seconds")]
    [InlineData("etcd_disk_backend_snapshot_duration_seconds")]
    [InlineData("etcd_mvcc_hash_rev_duration_seconds")]
    [InlineData("etcd_snap_db_save_total_duration_seconds")]
    [InlineData("etcd_debugging_lease_ttl_total")]
    [InlineData("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds")]
    public async Task Histograms_have_etcds_buckets(string name) =>
        Assert.Equal(Bounds(await TextAsync(real.Address), name), Bounds(await TextAsync(fresh.Address), name));

    private static Task PutAsync(GrpcChannel channel) =>
        new KV.KVClient(channel).PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFromUtf8("1") }).ResponseAsync;

    private static bool IsAbsent(string family) => Absent.Any(a => Matches(a, family));

    private static bool Matches(string pattern, string name) =>
        pattern.EndsWith('*') ? name.StartsWith(pattern[..^1], StringComparison.Ordinal) : name == pattern;

    private static async Task<Dictionary<string, string>> FamiliesAsync(string address) =>
        (await TextAsync(address))
            .Split('\n')
            .Where(l => l.StartsWith("# TYPE ", StringComparison.Ordinal))
            .Select(l => l.Split(' '))
            .ToDictionary(w => w[2], w => w[3]);

    private static double[] Bounds(string text, string name) =>
        [.. Regex.Matches(text, $"^{name}_bucket\\{{le=\"([^\"]+)\"\\}}",
            RegexOptions.Multiline).Select(
                m => m.Groups[1].Value == "+Inf"
                    ? double.PositiveInfinity
                    : double.Parse(m.Groups[1].Value, System.Globalization.CultureInfo.InvariantCulture))];

    private static async Task<string> TextAsync(string address)
    {
        using var http = new HttpClient { BaseAddress = new Uri(address) };
        return await http.GetStringAsync("/metrics");
    }
}
