using System.Diagnostics.CodeAnalysis;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster.Kinds.Compose;
using MiniKube.Machinery.Cluster.Kinds.Kubeadm;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Kinds.Simulated;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Every kind of cluster, with the parts that <c>mk</c> adds to it. A new kind needs a row here. <c>Program</c> hands the table to
/// the commands, which get it from their command line.</summary>
public static class MkKinds
{
    public static KindTable Table { get; } = new(
        new MkKind(LocalKind.Definition, new LocalCommands(), new LocalTargets(), new LocalStoreAccess(), new LocalDoctor()),
        new MkKind(KubeadmKind.Definition, new KubeadmCommands(), new LocalTargets(), new LocalStoreAccess(), new LocalDoctor()),
        new MkKind(ComposeKind.Definition, new ComposeCommands(), new LocalTargets(), new LocalStoreAccess(), new ComposeDoctor()),
        new MkKind(MachineKind.Definition, new MachineCommands(), new MachineTargets(), new MachineStoreAccess(), new MachineDoctor()),
        new MkKind(SimulatedKind.Definition, new SimulatedCommands(), new SimulatedTargets(), new LocalStoreAccess(),
            new SimulatedDoctor()));

    private sealed record MkKind : ClusterKind, IWithCommands, IWithStore, IWithDoctor
    {
        [SetsRequiredMembers]
        public MkKind(ClusterKind definition, IKindCommands commands, IKindTargets targets, IKindStore store, IKindDoctor doctor)
            : base(definition) => (Commands, Targets, Store, Doctor) = (commands, targets, store, doctor);

        public IKindCommands Commands { get; }

        public IKindTargets Targets { get; }

        public IKindStore Store { get; }

        public IKindDoctor Doctor { get; }
    }
}
