using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Hosting;

/// <summary>The variant of iptables that works with this kernel. Distributions choose nft, but some kernels lack nftables for IPv4.
/// </summary>
public sealed class IptablesPrograms
{
    /// <summary>Listing rules is not a test: without support in the kernel, the variant nft lists empty tables.</summary>
    private const string TestRules = """
        *filter
        -A FORWARD -m conntrack --ctstate NEW -m comment --comment test -j ACCEPT
        COMMIT
        *nat
        -A POSTROUTING -j MASQUERADE
        COMMIT

        """;

    private static readonly string[] Names =
        ["iptables", "iptables-save", "iptables-restore", "ip6tables", "ip6tables-save", "ip6tables-restore"];

    private readonly string _suffix;

    private IptablesPrograms(string suffix) => _suffix = suffix;

    /// <summary>The programs without a variant in their names.</summary>
    public static IptablesPrograms Default { get; } = new("");

    public static IptablesPrograms Nft { get; } = new("-nft");

    public static IptablesPrograms Legacy { get; } = new("-legacy");

    /// <summary>Returns the first of <see cref="Default"/>, <see cref="Nft"/> and <see cref="Legacy"/> that can write rules. They are tried
    /// in a temporary network namespace, so this needs root and changes no rules.</summary>
    /// <returns>Null if none works. The errors of <see cref="Default"/> then say why.</returns>
    public static Task<IptablesPrograms?> ChooseAsync(CancellationToken cancellationToken) =>
        ChooseAsync(Environment.GetEnvironmentVariable("PATH") ?? "", cancellationToken);

    /// <summary>Returns the name of a program in this variant, such as <c>iptables-legacy-save</c> for <c>iptables-save</c>. The names of
    /// other programs are returned unchanged.</summary>
    public string NameOf(string program) =>
        Names.Contains(program) ? program.Insert(program.Split('-')[0].Length, _suffix) : program;

    /// <summary>Links the plain names to this variant, for a folder that comes first on the <c>PATH</c> of scripts or CNI plugins.
    /// For <see cref="Default"/>, it only removes earlier links.</summary>
    public void LinkInto(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var name in Names)
        {
            File.Delete(Path.Combine(folder, name));
            if (this != Default && Programs.Find(NameOf(name), Environment.GetEnvironmentVariable("PATH") ?? "") is { } program)
                File.CreateSymbolicLink(Path.Combine(folder, name), program);
        }
    }

    public override string ToString() => NameOf("iptables");

    internal static async Task<IptablesPrograms?> ChooseAsync(string path, CancellationToken cancellationToken)
    {
        foreach (var variant in (IptablesPrograms[])[Default, Nft, Legacy])
        {
            if (Programs.Find(variant.NameOf("iptables-restore"), path) is { } restore
                && await WorksAsync(restore, cancellationToken).ConfigureAwait(false))
                return variant;
        }
        return null;
    }

    private static async Task<bool> WorksAsync(string restore, CancellationToken cancellationToken)
    {
        try
        {
            var start = new ProcessStartInfo("unshare", ["--net", restore, "-w"]);
            return (await Programs.RunAsync(start, TestRules, cancellationToken).ConfigureAwait(false)).ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
