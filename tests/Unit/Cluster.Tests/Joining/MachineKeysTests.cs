using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cluster.Tests.Joining;

public sealed class MachineKeysTests : IDisposable
{
    private readonly MachineFolderFixture _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Sealed_keys_open_only_whole_and_with_their_key()
    {
        var key = ClusterKeys.EnsureSealed(_machine.Paths);
        var box = File.ReadAllBytes(_machine.Paths.PkiFile(ClusterKeys.SealedFile));
        var other = new ClusterPaths(Path.Combine(_machine.Paths.Root, "other"));

        Assert.Throws<ClusterException>(() => ClusterKeys.Unseal(box, ClusterKeys.NewKey(), other));
        Assert.Throws<ClusterException>(() => ClusterKeys.Unseal(box[..^1], key, other));
        Assert.Throws<ClusterException>(() => ClusterKeys.Unseal([], key, other));
        Assert.False(Directory.Exists(other.Root));
        ClusterKeys.Unseal(box, key, other);
        Assert.All(["ca.key", "etcd/ca.key", "sa.key", "encryption.yaml"], name =>
        {
            Assert.Equal(_machine.Read(name), File.ReadAllText(other.PkiFile(name)));
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(other.PkiFile(name)));
        });
    }

    [Theory]
    [InlineData(200, false)]
    [InlineData(250, true)]
    [InlineData(400, true)]
    public async Task Certificates_are_renewed_in_the_last_third_of_their_life_and_after_it(int days, bool isRenewed)
    {
        var certificates =
            new MachineCertificates(TestKinds.Cluster(MachineFolderFixture.Spec, _machine.Paths, new LaterTime(TimeSpan.FromDays(days))));
        var (authority, kubelet) = (_machine.Read("ca.crt"), _machine.Read("kubelet-m1.crt"));

        Assert.Equal(isRenewed, await certificates.EnsureAsync(CancellationToken.None) > 0);
        Assert.Equal((true, !isRenewed), (authority == _machine.Read("ca.crt"), kubelet == _machine.Read("kubelet-m1.crt")));
        Assert.False(certificates.IsDue());
    }

    [Theory]
    [InlineData(-730)]
    [InlineData(4000)]
    public async Task A_clock_outside_the_life_of_the_authority_replaces_no_certificate(int days)
    {
        var certificates =
            new MachineCertificates(TestKinds.Cluster(MachineFolderFixture.Spec, _machine.Paths, new LaterTime(TimeSpan.FromDays(days))));
        var before = _machine.Read("etcd/server.crt");

        var refusal = await Assert.ThrowsAsync<ClusterException>(() => certificates.EnsureAsync(CancellationToken.None));
        Assert.Contains("set the clock", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, _machine.Read("etcd/server.crt"));
    }

    [Fact]
    public async Task Each_emptied_file_is_written_again_and_the_cluster_keeps_its_keys()
    {
        var certificates = new MachineCertificates(TestKinds.Cluster(MachineFolderFixture.Spec, _machine.Paths, TimeProvider.System));
        await certificates.EnsureAsync(CancellationToken.None);
        string[] shared = ["ca.crt", "ca.key", "etcd/ca.key", "sa.key", "sa.pub", "encryption.yaml"];
        var before = Array.ConvertAll(shared, _machine.Read);
        var files = Directory.GetFiles(_machine.Paths.Pki, "*", SearchOption.AllDirectories)
            .Concat(Directory.GetFiles(_machine.Paths.Conf));

        foreach (var file in files.Except([_machine.Paths.PkiFile(ClusterKeys.RecoveryKeyFile)]))
        {
            await File.WriteAllTextAsync(file, "");
            await certificates.EnsureAsync(CancellationToken.None);
            Assert.True(new FileInfo(file).Length > 0, file);
        }

        Assert.Equal(before, shared.Select(_machine.Read));
    }

    [Fact]
    public void An_emptied_recovery_key_seals_nothing()
    {
        File.WriteAllText(_machine.Paths.PkiFile(ClusterKeys.RecoveryKeyFile), "");
        Assert.Throws<ClusterException>(() => ClusterKeys.EnsureSealed(_machine.Paths));
    }

    [Theory]
    [InlineData("sa.pub", null)]
    [InlineData("apiserver.key", "monitoring.key")]
    public void A_pair_that_a_power_cut_has_left_half_written_is_completed(string file, string? newer)
    {
        var tokens = _machine.Read("sa.pub");
        File.Delete(_machine.Paths.PkiFile(file));
        if (newer is not null) File.Copy(_machine.Paths.PkiFile(newer), _machine.Paths.PkiFile(file));

        new ClusterPki(_machine.Paths, TimeProvider.System).Ensure(MachineFolderFixture.Spec.Plan.Certificates);

        using var server = X509Certificate2.CreateFromPem(_machine.Read("apiserver.crt"), _machine.Read("apiserver.key"));
        Assert.Equal((true, tokens), (server.HasPrivateKey, _machine.Read("sa.pub")));
    }

    [Fact]
    public async Task Further_names_get_into_the_certificate_and_the_spec()
    {
        await new MachineCertificates(TestKinds.Cluster(MachineFolderFixture.Spec, _machine.Paths, TimeProvider.System))
            .AddNamesAsync(["api.example", "198.51.100.7"], CancellationToken.None);

        using var server = X509Certificate2.CreateFromPem(_machine.Read("apiserver.crt"));
        Assert.All(["api.example", "198.51.100.7", "192.0.2.1", "kubernetes"], name => Assert.True(server.MatchesHostname(name), name));
        Assert.Equal(["api.example", "198.51.100.7"], ClusterSpec.Load(_machine.Paths)!.Machine!.TlsSans);
    }

    [Fact]
    public void A_machine_that_leaves_loses_its_keys_and_keeps_its_volumes()
    {
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(_machine.Paths.Volumes, "m1", "claim")).FullName, "data");
        File.WriteAllText(file, "kept");
        Assert.Throws<ClusterException>(() => MachineFolder.RequireUnused(_machine.Paths));

        Assert.True(MachineFolder.Clear(_machine.Paths));
        Assert.Equal([file], Directory.GetFiles(_machine.Paths.Root, "*", SearchOption.AllDirectories));
        MachineFolder.RequireUnused(_machine.Paths);
    }

    private sealed class LaterTime(TimeSpan shift) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + shift;
    }
}
