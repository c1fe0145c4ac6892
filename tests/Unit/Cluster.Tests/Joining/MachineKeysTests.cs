using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Pki;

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
        var certificates = new MachineCertificates(MachineFolderFixture.Spec, _machine.Paths, new LaterTime(TimeSpan.FromDays(days)));
        var (authority, kubelet) = (_machine.Read("ca.crt"), _machine.Read("kubelet-m1.crt"));

        Assert.Equal(isRenewed, await certificates.EnsureAsync(CancellationToken.None) > 0);
        Assert.Equal((true, !isRenewed), (authority == _machine.Read("ca.crt"), kubelet == _machine.Read("kubelet-m1.crt")));
        Assert.False(certificates.IsDue());
    }

    [Fact]
    public async Task Further_names_get_into_the_certificate_and_the_spec()
    {
        await new MachineCertificates(MachineFolderFixture.Spec, _machine.Paths, TimeProvider.System)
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
