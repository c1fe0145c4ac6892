using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Asks the agents of the other machines for their facts.</summary>
internal sealed class MachineDoctor : LocalDoctor
{
    public override string ApiServerLog => "apiserver";

    public override string OwnName(ClusterSpec spec) => spec.RequireMachine().Name;

    public override string? SharedApiAddress(ClusterSpec spec) => spec.RequireMachine().ApiAddress;

    public override async Task<MachineSurvey?> SurveyAsync(LocalCluster cluster, TimeSpan sample, TimeProvider time,
        CancellationToken cancellationToken) => await new MembershipReader(cluster, time).SurveyAsync(sample, cancellationToken);

    /// <summary>The units of systemd set their own limit of open files.</summary>
    public override MachineFacts ReadMachine(ClusterSpec spec) =>
        MachineReader.Read(includesOpenFiles: !spec.RequireMachine().HasSystemd);

    public override FolderFacts? ReadVolumeFolders(LocalCluster cluster, Facts facts)
    {
        var layout = new VolumeFolders(cluster.Paths.Volumes);
        return new(layout, facts.Machines.ToDictionary(m => m.Name, m => m.IsLocal ? layout.Read(m.Name) : m.Volumes));
    }

    public override string NameServerFix => "on each machine of the control plane, correct /etc/resolv.conf, "
        + "or name a file with servers that pods can reach: sudo mk init --resolv-conf FILE";

    /// <summary>Each machine has its own folder of backups, and only the leader writes to its one.</summary>
    public override bool HasNewestBackups(Facts facts) =>
        facts.Processes.Any(p => p is { Process.Kind: ProcessKind.Store, IsLeader: true, IsRemote: false });

    public override string ReplicaFix(ProcessKind process, Facts facts) =>
        process == ProcessKind.Store ? $"{facts.OnControlPlane()}{MachineSetChecks.JoinControlPlane} two more machines"
        : base.ReplicaFix(process, facts);

    public override string CertificateFix(CertificateFile file, Facts facts) =>
        facts.IsWorker ? $"mk up; if that cannot get a new one, {facts.ResetAndJoin()}" : "mk up";
}
