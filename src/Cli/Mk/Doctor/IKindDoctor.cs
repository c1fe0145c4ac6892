using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>What differs between kinds in <c>mk doctor</c>: where facts come from, which checks apply, and the fixes.</summary>
internal interface IKindDoctor
{
    /// <summary>The name under which <c>mk logs</c> shows an API server.</summary>
    string ApiServerLog { get; }

    /// <summary>The same for the kubelet of a node.</summary>
    string KubeletLog(string node);

    /// <summary>What findings call the place where the doctor runs.</summary>
    string OwnName(ClusterSpec spec);

    /// <summary>The address of the API that moves between machines; null if there is none.</summary>
    string? SharedApiAddress(ClusterSpec spec);

    /// <summary>The state of all machines; null if the cluster cannot have others.</summary>
    Task<MachineSurvey?> SurveyAsync(LocalCluster cluster, TimeSpan sample, TimeProvider time, CancellationToken cancellationToken);

    MachineFacts ReadMachine(ClusterSpec spec);

    /// <inheritdoc cref="PackageChanges.Find(LocalCluster, bool)"/>
    IReadOnlyList<MachineProblem> FindPackageChanges(LocalCluster cluster, bool includesUpgrades);

    /// <inheritdoc cref="Facts.Folders"/>
    FolderFacts? ReadVolumeFolders(LocalCluster cluster, Facts facts);

    /// <summary>How to give the cluster's DNS name servers that it can reach.</summary>
    string NameServerFix { get; }

    /// <summary>Whether the store writes its backups to this state folder at present.</summary>
    bool HasNewestBackups(Facts facts);

    /// <summary>Whether nodes have networks, processes and disks of their own.</summary>
    bool HasRealNodes { get; }

    /// <summary>Whether the check with this alert applies.</summary>
    bool Includes(string alert);

    /// <summary>How to get more processes of a kind of which there is only one.</summary>
    string ReplicaFix(ProcessKind process, Facts facts);

    /// <summary>How to replace a damaged certificate.</summary>
    string CertificateFix(CertificateFile file, Facts facts);

    /// <summary>How to raise the limit of open files.</summary>
    string OpenFilesFix(long least);

    /// <summary>Of the commands that repair single processes, those that must precede any other repair.</summary>
    IEnumerable<string> Prerequisites(IEnumerable<string> commands);
}

/// <summary>A kind of cluster to which <c>mk</c> has added the doctor's part. All kinds in its table are.</summary>
internal interface IWithDoctor
{
    IKindDoctor Doctor { get; }
}

internal static class KindDoctor
{
    public static IKindDoctor Doctor(this ClusterKind kind) => ((IWithDoctor)kind).Doctor;
}
