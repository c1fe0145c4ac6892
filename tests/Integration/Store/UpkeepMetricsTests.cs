using System.Globalization;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

/// <summary>The values of a member's metrics after maintenance. <see cref="MetricsTests"/> compares their names with etcd's.</summary>
public sealed class UpkeepMetricsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Upkeep_and_bytes_are_measured()
    {
        await using var ours = new OurMember(_folder["data"]);
        await ours.StartAsync();
        for (var i = 0; i < 10; i++) await ours.PutAsync("a", new string('v', 1000));
        await ours.EtcdctlAsync("compaction", "5");
        await ours.EtcdctlAsync("defrag");
        await ours.EtcdctlAsync("snapshot", "save", _folder["s.db"]);
        await ours.EtcdctlAsync("endpoint", "hashkv");
        await ours.EtcdctlAsync("lease", "grant", "60");
        using var http = new HttpClient();
        var text = await http.GetStringAsync(new Uri($"{ours.Address}/metrics"));
        Assert.Equal(1, Value(text, "etcd_disk_backend_defrag_duration_seconds_count"));
        Assert.Equal(1, Value(text, "etcd_disk_backend_snapshot_duration_seconds_count"));
        Assert.Equal(1, Value(text, "etcd_mvcc_hash_rev_duration_seconds_count"));
        Assert.Equal(1, Value(text, "etcd_debugging_lease_ttl_total_count"));
        Assert.Equal(3, Value(text, "etcd_debugging_mvcc_db_compaction_keys_total"));
        Assert.Equal(0, Value(text, "etcd_disk_defrag_inflight"));
        Assert.True(Value(text, "etcd_network_client_grpc_received_bytes_total") > 10_000);
        Assert.True(Value(text, "etcd_network_client_grpc_sent_bytes_total") > 1000);
        Assert.True(Value(text, "etcd_disk_wal_write_bytes_total") > 10_000);
        Assert.True(Value(text, "etcd_snap_fsync_duration_seconds_count") >= 1);
        Assert.True(Value(text, "process_max_fds") >= Value(text, "process_open_fds"));
    }

    private static double Value(string text, string series) =>
        double.Parse(text.Split('\n').Single(l => l.StartsWith(series + " ", StringComparison.Ordinal))[(series.Length + 1)..],
            CultureInfo.InvariantCulture);
}
