using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>A simulated cluster has no redundancy, backups or containers, and needs nothing of the machine.</summary>
internal sealed class SimulatedDoctor : LocalDoctor
{
    private static readonly string[] Alerts =
    [
        "ControlPlaneFrozen", "TargetDown", "WebhookUnreachable", "PodNotRunning", "PodStuckTerminating", "NamespaceStuckTerminating",
        "KubeClientCertificateExpiration", "DefaultAccountIsAdmin", "PasswordInConfigMap", "ClockOutsideCertificates",
        "CertificateDamaged", "ContainerRestarting", "WarningRepeats", "ServiceWithoutPods",
    ];

    public override string KubeletLog(string node) => SimulatedLayout.Host;

    public override IReadOnlyList<MachineProblem> FindPackageChanges(LocalCluster cluster, bool includesUpgrades) => [];

    public override FolderFacts? ReadVolumeFolders(LocalCluster cluster, Facts facts) => null;

    public override bool HasRealNodes => false;

    public override bool Includes(string alert) => Alerts.Contains(alert);
}
