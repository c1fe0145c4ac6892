using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Debugging;

/// <summary>A value of <c>--profile</c>: the privileges of a debug container.</summary>
/// <param name="Secure">Turns the container's security context into that for debugging.</param>
internal sealed record DebugProfile(string Name, Func<SecurityContext?, SecurityContext?> Secure)
{
    public const string General = "general";
    public const string Legacy = "legacy";

    private static readonly SecurityContext Restricted = new()
    {
        RunAsNonRoot = true,
        AllowPrivilegeEscalation = false,
        Capabilities = new() { Drop = ["ALL"] },
        SeccompProfile = new() { Type = "RuntimeDefault" },
    };

    private static readonly DebugProfile[] All =
    [
        new(General, context => Add(context, "SYS_PTRACE")) { UsesNodeNamespaces = true, MountsNodeRoot = true },
        new("baseline", _ => null),
        new("restricted", _ => Restricted),
        new("netadmin", context => Add(context, "NET_ADMIN", "NET_RAW")) { UsesNodeNamespaces = true },
        new("sysadmin", context => (context ?? new()) with { Privileged = true }) { UsesNodeNamespaces = true, MountsNodeRoot = true },
        new(Legacy, context => context) { UsesNodeNamespaces = true, MountsNodeRoot = true },
    ];

    public static string[] Names => [.. All.Select(profile => profile.Name)];

    /// <summary>Applies only to the debugging of a node.</summary>
    public bool UsesNodeNamespaces { get; private init; }

    /// <inheritdoc cref="UsesNodeNamespaces"/>
    public bool MountsNodeRoot { get; private init; }

    /// <exception cref="CommandException">There is no such profile.</exception>
    public static DebugProfile Named(string name) =>
        All.FirstOrDefault(profile => profile.Name == name) ?? throw new CommandException($"unknown profile: {name}");

    private static SecurityContext Add(SecurityContext? context, params string[] capabilities)
    {
        var before = context?.Capabilities ?? new();
        return (context ?? new()) with { Capabilities = before with { Add = [.. before.Add ?? [], .. capabilities] } };
    }
}
