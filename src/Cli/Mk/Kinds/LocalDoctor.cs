using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Everything is on this machine, and <c>mk up</c> repairs most of it.</summary>
internal class LocalDoctor : IKindDoctor
{
    public virtual string ApiServerLog => "apiserver-1";

    public virtual string KubeletLog(string node) => $"kubelet-{node}";

    public virtual string OwnName(ClusterSpec spec) => "this machine";

    public virtual string? SharedApiAddress(ClusterSpec spec) => null;

    public virtual Task<MachineSurvey?> SurveyAsync(LocalCluster cluster, TimeSpan sample, TimeProvider time,
        CancellationToken cancellationToken) => Task.FromResult<MachineSurvey?>(null);

    public virtual MachineFacts ReadMachine(ClusterSpec spec) => MachineReader.Read(includesOpenFiles: true);

    public virtual IReadOnlyList<MachineProblem> FindPackageChanges(LocalCluster cluster, bool includesUpgrades) =>
        PackageChanges.Find(cluster, includesUpgrades);

    public virtual FolderFacts? ReadVolumeFolders(LocalCluster cluster, Facts facts)
    {
        var layout = new VolumeFolders(cluster.Paths.Volumes);
        return new(layout, cluster.Plan.NodeNumbers.Select(cluster.Plan.NodeName).ToDictionary(node => node, layout.Read));
    }

    public virtual string NameServerFix => "run `mk up`, after `mk stop resolver` if `mk status` lists that process";

    public virtual bool HasNewestBackups(Facts facts) => true;

    public virtual bool HasRealNodes => true;

    public virtual bool Includes(string alert) => true;

    public virtual string ReplicaFix(ProcessKind process, Facts facts) =>
        process switch
        {
            ProcessKind.Store => "mk up --stores 3",
            ProcessKind.ApiServer => "mk up --apiservers 2",
            ProcessKind.Scheduler => "mk up --schedulers 2",
            _ => "mk up --controller-managers 2",
        };

    public virtual string CertificateFix(CertificateFile file, Facts facts) =>
        file.IsAuthority ? "an authority cannot be issued again, so copy the file from a backup, and then: mk up" : "mk up";

    public virtual string OpenFilesFix(long least) => $"in a shell of root: ulimit -n {least} && mk down && mk up";

    public virtual IEnumerable<string> Prerequisites(IEnumerable<string> commands) => [];
}
