using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Cli.Mk;

/// <summary>What <c>mk</c> adds to each kind of cluster. The implementations are in <c>Kinds</c>.</summary>
internal static class KindParts
{
    public static IKindCommands Commands(this ClusterKind kind) => KindRow.Of(kind).Commands;

    public static IKindTargets Targets(this ClusterKind kind) => KindRow.Of(kind).Targets;

    public static IKindStore Store(this ClusterKind kind) => KindRow.Of(kind).Store;

    public static IKindDoctor Doctor(this ClusterKind kind) => KindRow.Of(kind).Doctor;
}
