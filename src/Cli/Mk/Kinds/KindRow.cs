using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>The parts of one kind of cluster. They have no state.</summary>
internal sealed record KindRow(IKindCommands Commands, IKindTargets Targets, IKindStore Store, IKindDoctor Doctor)
{
    private static readonly Dictionary<ClusterKind, KindRow> Rows = new()
    {
        [ClusterKinds.Local] = new(new LocalCommands(), new LocalTargets(), new LocalStoreAccess(), new LocalDoctor()),
        [ClusterKinds.Kubeadm] = new(new KubeadmCommands(), new LocalTargets(), new LocalStoreAccess(), new LocalDoctor()),
        [ClusterKinds.Compose] = new(new ComposeCommands(), new LocalTargets(), new LocalStoreAccess(), new ComposeDoctor()),
        [ClusterKinds.Machine] = new(new MachineCommands(), new MachineTargets(), new MachineStoreAccess(), new MachineDoctor()),
        [ClusterKinds.Simulated] = new(new SimulatedCommands(), new SimulatedTargets(), new LocalStoreAccess(), new SimulatedDoctor()),
    };

    public static KindRow Of(ClusterKind kind) => Rows[kind];
}
