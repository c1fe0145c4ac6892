using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Composition;

namespace MiniKube.Store.Tests.Services;

/// <summary>An option that the store cannot honour is refused by name.</summary>
public sealed class OptionTests
{
    [Theory]
    [InlineData("--auto-compaction-retention=1d")]
    [InlineData("--auto-compaction-retention=0.5")]
    [InlineData("--auto-compaction-retention=-1h")]
    [InlineData("--auto-compaction-retention=99999999999")]
    [InlineData("--auto-compaction-retention=10k", "--auto-compaction-mode=revision")]
    [InlineData("--key-file=k")]
    [InlineData("--peer-cert-file=c")]
    [InlineData("--cert-file=", "--listen-metrics-urls=https://127.0.0.1:2381")]
    [InlineData("--peer-cert-file=", "--listen-peer-urls=https://127.0.0.1:2380")]
    [InlineData("--client-cert-auth", "--trusted-ca-file=ca")]
    [InlineData("--peer-client-cert-auth", "--peer-trusted-ca-file=ca")]
    [InlineData("--heartbeat-interval=0")]
    [InlineData("--snapshot-count=-1")]
    [InlineData("--disk-reserve-bytes=-1")]
    [InlineData("--max-txn-ops=0")]
    [InlineData("--max-request-bytes=70000000")]
    public void The_first_flag_is_refused(params string[] flags) =>
        Assert.Contains(flags[0].Split('=')[0], StoreFlags.Bind(flags).Options!.Validate(), StringComparison.Ordinal);

    [Theory]
    [InlineData("--auto-compaction-retention=")]
    [InlineData("--auto-compaction-retention=30m")]
    [InlineData("--auto-compaction-retention=10000", "--auto-compaction-mode=revision")]
    [InlineData("--disk-reserve-bytes=0", "--max-request-bytes=33554432")]
    public void The_flags_are_accepted(params string[] flags) => Assert.Null(StoreFlags.Bind(flags).Options!.Validate());

    [Fact]
    public void A_snapshot_count_of_zero_means_the_default() =>
        Assert.Equal(100_000, StoreFlags.Bind(["--snapshot-count=0"]).Options!.SnapshotCount);

    [Fact]
    public void An_http_URL_beside_a_protected_one_is_accepted_with_a_warning()
    {
        var options = new StoreOptions
        {
            ListenClientUrls = ["https://10.0.0.1:2379", "http://127.0.0.1:2379"],
            CertFile = "c",
            KeyFile = "k",
            TrustedCaFile = "ca",
            ClientCertAuth = true,
        };
        Assert.Null(options.Validate());
        Assert.Equal(["http://127.0.0.1:2379"], options.UnprotectedUrls());
    }

    [Fact]
    public void A_progress_interval_of_zero_stands_for_the_default() =>
        Assert.Equal(TimeSpan.FromMinutes(10), new StoreOptions { WatchProgressNotifyInterval = TimeSpan.Zero }.ProgressInterval);
}
