using System.Security.Cryptography;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The files that a machine derives from its spec and its keys: certificates, configuration and the copies of programs.</summary>
internal sealed class MachineFiles(LocalCluster cluster, Progress progress)
{
    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly MachineSpec _machine = cluster.Spec.Machine!;

    /// <summary>Writes them, and returns when they and the installed programs are on disk.</summary>
    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        await WriteCertificatesAsync(cancellationToken).ConfigureAwait(false);
        await WriteConfigurationAsync(cancellationToken).ConfigureAwait(false);
        (await Tool.RunAsync("sync", ["-f", _paths.Root, _paths.Node(1), _paths.Binaries], cancellationToken: cancellationToken)
            .ConfigureAwait(false)).Require();
    }

    /// <summary>Writes them at a boot. A failure is only reported: on a full disk, or with a wrong clock, the present files may do.
    /// </summary>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        foreach (var write in (Func<CancellationToken, Task>[])[WriteConfigurationAsync, WriteCertificatesAsync])
        {
            try
            {
                _paths.CreateFolders();
                await write(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is ClusterException or IOException or CryptographicException or KubeConfigException)
            {
                progress.Line("!", "files", e.Message);
            }
        }
    }

    private async Task WriteCertificatesAsync(CancellationToken cancellationToken)
    {
        var certificates = new MachineCertificates(cluster);
        if (!_machine.IsControlPlane) await certificates.RepairWorkerAsync(cancellationToken).ConfigureAwait(false);
        else if (await certificates.EnsureAsync(cancellationToken).ConfigureAwait(false) is > 0 and var issued)
            progress.Line("✓", "certificates", $"{issued} created");
    }

    private Task WriteConfigurationAsync(CancellationToken cancellationToken)
    {
        if (ControlPlaneList.Load(_paths).Machines.Count == 0)
        {
            if (!_machine.IsControlPlane)
                throw new ClusterException("this machine has lost the addresses of its control plane; repeat its `mk join`");
            ControlPlaneList.Empty.With([new(_machine.Name, _machine.Address)]).Save(_paths);
        }

        return new ConfigurationFiles(cluster, progress, TimeSpan.FromSeconds(5)).WriteAsync(cancellationToken);
    }
}
