using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Chaos.Members;

/// <summary>The program that a member runs.</summary>
public sealed record StoreProgram(string Name, string File, params string[] Flags)
{
    public static StoreProgram Ours { get; } = new("ours", TestedPrograms.PathOf("mk-store"));

    /// <summary>What upgrade tests begin with: the program in MK_OLDER_STORE, or else this one.</summary>
    public static StoreProgram Older { get; } = Environment.GetEnvironmentVariable("MK_OLDER_STORE") is { Length: > 0 } file
        ? new("older", file)
        : Ours;

    /// <summary>Debian's.</summary>
    public static StoreProgram Etcd { get; } = new("etcd", "etcd") { LosesDeletionsAtCompaction = true };

    /// <summary>
    /// Whether a watch that reads history may miss a deletion at exactly the revision that was compacted at, as etcd's before 3.4.34
    /// and 3.5.15 (etcd-io/etcd issue 18089).
    /// </summary>
    public bool LosesDeletionsAtCompaction { get; init; }

    public override string ToString() => Name;
}
