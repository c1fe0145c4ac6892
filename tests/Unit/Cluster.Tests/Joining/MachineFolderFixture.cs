using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cluster.Tests.Joining;

/// <summary>The state folder of a machine of the control plane, with its certificates.</summary>
public sealed class MachineFolderFixture : IDisposable
{
    public MachineFolderFixture()
    {
        Paths.CreateFolders();
        new ClusterPki(Paths, TimeProvider.System).Ensure(Spec.Plan.Certificates);
    }

    public static ClusterSpec Spec { get; } =
        new ClusterSpec().On(new MachineSpec { Name = "m1", Address = "192.0.2.1", IsControlPlane = true, Version = "0.1.0" });

    public ClusterPaths Paths { get; } = new(Directory.CreateTempSubdirectory("mk-machine").FullName);

    public string Read(string name) => File.ReadAllText(Paths.PkiFile(name));

    public void Dispose()
    {
        if (Directory.Exists(Paths.Root)) Directory.Delete(Paths.Root, recursive: true);
    }
}
