using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cluster.Tests;

public sealed class CertificateTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-pki").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void All_certificates_but_those_of_the_authorities_are_renewed()
    {
        var (paths, plan) = (new ClusterPaths(_folder), PkiPlan.Local(new ClusterSpec { Nodes = 1 }));
        paths.CreateFolders();
        new ClusterPki(paths, new ShiftedTime(TimeSpan.FromDays(-340))).Ensure(plan);
        var before = CertificateInventory.Read(paths);
        Assert.Equal(["ca", "etcd-ca", "front-proxy-ca"], before.Where(c => c.Authority is null).Select(c => c.Name));
        Assert.Equal("kubernetes", before.Single(c => c.Name == "admin.conf").Authority);

        var renewed = new ClusterPki(paths, TimeProvider.System).Renew(plan);
        var after = CertificateInventory.Read(paths);
        Assert.Equal(before.Count - 3, renewed);
        Assert.All(before.Zip(after), c => Assert.Equal(c.First.Authority is null, c.First == c.Second));
    }

    [Fact]
    public void The_encryption_key_is_private_and_never_replaced()
    {
        var (paths, plan) = (new ClusterPaths(_folder), PkiPlan.Local(new ClusterSpec { Nodes = 1 }));
        paths.CreateFolders();
        new ClusterPki(paths, TimeProvider.System).Ensure(plan);
        var first = File.ReadAllText(paths.EncryptionConfig);

        new ClusterPki(paths, TimeProvider.System).Renew(plan);

        Assert.Equal(first, File.ReadAllText(paths.EncryptionConfig));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(paths.EncryptionConfig));
    }

    private sealed class ShiftedTime(TimeSpan shift) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + shift;
    }
}
