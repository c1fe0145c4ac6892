using System.Text.RegularExpressions;

namespace MiniKube.Node.Kubelet.Planning;

/// <summary>Decides which sysctls a pod may set: the safe ones, and those that the administrator has allowed. Pure.</summary>
internal static partial class SysctlAllowlist
{
    private const int MaxLength = 253;

    /// <summary>Checks an item of <c>--allowed-unsafe-sysctls</c>. A sysctl without a namespace would change the whole machine.</summary>
    /// <returns>Null if it is valid.</returns>
    public static string? FindProblem(string pattern)
    {
        if (pattern.Length > MaxLength || !Pattern().IsMatch(pattern))
            return $"sysctl \"{pattern}\" must have at most {MaxLength} characters and match regex {Pattern()}";
        var name = Normalize(pattern).TrimEnd('*');
        return IsOfNetwork(name) || IsOfIpc(name) ? null : $"the sysctls \"{name}\" are not known to be namespaced";
    }

    /// <param name="allowed">Names, and prefixes that end in <c>*</c>.</param>
    /// <returns>Why the pod is refused; null if it may set all its sysctls.</returns>
    public static string? FindForbidden(PodSpec? spec, IReadOnlyList<string> allowed)
    {
        foreach (var name in (spec?.SecurityContext?.Sysctls ?? []).Select(s => Normalize(s.Name)))
        {
            if (!SafeSysctls.Contains(name) && !allowed.Any(pattern => Matches(Normalize(pattern), name)))
                return $"\"{name}\" not allowlisted";
            if (spec!.HostNetwork == true && IsOfNetwork(name)) return $"\"{name}\" not allowed with host net enabled";
            if (spec.HostIPC == true && !IsOfNetwork(name)) return $"\"{name}\" not allowed with host ipc enabled";
        }
        return null;
    }

    /// <summary>If the first separator is a slash, dots are parts of names, as in <c>net/ipv4/conf/eth0.1/rp_filter</c>. The two are
    /// then swapped.</summary>
    public static string Normalize(string name) => name.FirstOrDefault(c => c is '.' or '/') == '/'
        ? string.Concat(name.Select(c => c switch { '.' => '/', '/' => '.', _ => c }))
        : name;

    private static bool Matches(string pattern, string name) =>
        pattern.EndsWith('*') ? name.StartsWith(pattern[..^1], StringComparison.Ordinal) : name == pattern;

    private static bool IsOfNetwork(string name) => name.StartsWith("net.", StringComparison.Ordinal);

    private static bool IsOfIpc(string name) => name.StartsWith("fs.mqueue.", StringComparison.Ordinal)
        || name is "kernel.sem" or "kernel.shm" or "kernel.shmall" or "kernel.shmmax" or "kernel.shmmni" or "kernel.shm_rmid_forced"
            or "kernel.msg" or "kernel.msgmax" or "kernel.msgmnb" or "kernel.msgmni";

    [GeneratedRegex(@"^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*([a-z0-9][-_a-z0-9]*)?[a-z0-9*]$")]
    private static partial Regex Pattern();
}
