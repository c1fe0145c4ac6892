using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cluster.Tests;

public sealed class CertificateTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-pki").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void All_certificates_but_those_of_the_authorities_are_renewed()
    {
        var (paths, plan) = (new ClusterPaths(_folder), new ClusterSpec { Nodes = 1 }.Plan.Certificates);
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
    public void Other_users_cannot_open_logs_or_locks_and_a_node_cannot_pose_as_a_server_on_localhost()
    {
        var paths = new ClusterPaths(_folder);
        paths.CreateFolders();
        new ClusterPki(paths, TimeProvider.System).Ensure(new ClusterSpec { Nodes = 1 }.Plan.Certificates);

        Assert.All([paths.Logs, paths.Run], folder => Assert.False(File.GetUnixFileMode(folder).HasFlag(UnixFileMode.OtherExecute)));
        using var kubelet = X509CertificateLoader.LoadCertificateFromFile(paths.PkiFile("kubelet-node-1.crt"));
        Assert.Equal((true, false), (kubelet.MatchesHostname("node-1"), kubelet.MatchesHostname("127.0.0.1")));
    }

    [Fact]
    public void A_cluster_that_has_lost_its_keys_gets_no_new_ones()
    {
        var (paths, plan) = (new ClusterPaths(_folder), new ClusterSpec { Nodes = 1 }.Plan.Certificates);
        paths.CreateFolders();
        new ClusterPki(paths, TimeProvider.System).Ensure(plan);
        Directory.Delete(paths.Pki, recursive: true);

        var error = Assert.Throws<ClusterException>(() => new ClusterPki(paths, TimeProvider.System).Ensure(plan));

        Assert.StartsWith($"the cluster's keys are missing from {paths.Pki}; put", error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(paths.Pki));
    }

    [Fact]
    public void The_encryption_key_is_private_and_never_replaced()
    {
        var (paths, plan) = (new ClusterPaths(_folder), new ClusterSpec { Nodes = 1 }.Plan.Certificates);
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
