using static MiniKube.ControlPlane.ApiServer.Admission.PodSecurity.SecurityLevel;

namespace MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;

/// <summary>A check as of one release.</summary>
/// <param name="Since">x of the first v1.x with this form of the check, until a later row with the same id.</param>
/// <param name="Replaces">The baseline check that this stricter one includes.</param>
internal sealed record SecurityCheck(string Id, SecurityLevel Level, int Since, Func<SecuredPod, Violation?> Run, string? Replaces = null);

/// <summary>The Pod Security Standards: every check of every release, in the order in which violations are reported.</summary>
internal static class SecurityChecks
{
    private static readonly SecurityCheck[] All =
    [
        new("appArmorProfile", Baseline, 0, ProfileChecks.AppArmor),
        new("capabilities_baseline", Baseline, 0, PrivilegeChecks.DefaultCapabilities),
        new("hostNamespaces", Baseline, 0, HostChecks.Namespaces),
        new("hostPathVolumes", Baseline, 0, HostChecks.PathVolumes),
        new("hostPorts", Baseline, 0, HostChecks.Ports),
        new("hostProbesAndHostLifecycle", Baseline, 34, HostChecks.ProbesAndHooks),
        new("privileged", Baseline, 0, PrivilegeChecks.Privileged),
        new("procMount", Baseline, 0, KernelChecks.ProcMount),
        new("procMount", Baseline, 35, UnlessInUserNamespace(KernelChecks.ProcMount)),
        new("seLinuxOptions", Baseline, 0, ProfileChecks.SELinux()),
        new("seLinuxOptions", Baseline, 31, ProfileChecks.SELinux("container_engine_t")),
        new("seccompProfile_baseline", Baseline, 0, ProfileChecks.SeccompAnnotations),
        new("seccompProfile_baseline", Baseline, 19, ProfileChecks.Seccomp),
        new("sysctls", Baseline, 0, KernelChecks.Sysctls(0)),
        new("sysctls", Baseline, 27, KernelChecks.Sysctls(27)),
        new("sysctls", Baseline, 29, KernelChecks.Sysctls(29)),
        new("sysctls", Baseline, 32, KernelChecks.Sysctls(32)),
        new("sysctls", Baseline, 37, KernelChecks.Sysctls(37)),
        new("windowsHostProcess", Baseline, 0, HostChecks.WindowsProcess),
        new("allowPrivilegeEscalation", Restricted, 8, PrivilegeChecks.Escalation),
        new("allowPrivilegeEscalation", Restricted, 25, UnlessWindows(PrivilegeChecks.Escalation)),
        new("capabilities_restricted", Restricted, 22, PrivilegeChecks.FewCapabilities, Replaces: "capabilities_baseline"),
        new("capabilities_restricted", Restricted, 25, UnlessWindows(PrivilegeChecks.FewCapabilities), Replaces: "capabilities_baseline"),
        new("procMount_restricted", Restricted, 35, KernelChecks.ProcMount, Replaces: "procMount"),
        new("restrictedVolumes", Restricted, 0, VolumeChecks.Types, Replaces: "hostPathVolumes"),
        new("runAsNonRoot", Restricted, 0, PrivilegeChecks.NonRoot),
        new("runAsNonRoot", Restricted, 35, UnlessInUserNamespace(PrivilegeChecks.NonRoot)),
        new("runAsUser", Restricted, 23, PrivilegeChecks.UserZero),
        new("runAsUser", Restricted, 35, UnlessInUserNamespace(PrivilegeChecks.UserZero)),
        new("seccompProfile_restricted", Restricted, 19, ProfileChecks.SeccompRequired, Replaces: "seccompProfile_baseline"),
        new("seccompProfile_restricted", Restricted, 25, UnlessWindows(ProfileChecks.SeccompRequired), Replaces: "seccompProfile_baseline"),
    ];

    /// <summary>The violations of a level; empty if there are none.</summary>
    public static IReadOnlyList<Violation> Evaluate(LevelVersion policy, SecuredPod pod)
    {
        if (policy.Level == Privileged) return [];
        var current = All.Where(c => c.Level <= policy.Level && c.Since <= policy.Minor)
            .GroupBy(c => c.Id, StringComparer.Ordinal).Select(g => g.Last()).ToList();
        return [.. current.Where(c => current.All(other => other.Replaces != c.Id)).Select(c => c.Run(pod)).OfType<Violation>()];
    }

    private static Func<SecuredPod, Violation?> UnlessWindows(Func<SecuredPod, Violation?> check) =>
        pod => pod.Spec.Os?.Name == "windows" ? null : check(pod);

    // Root in a user namespace has no privileges on the node.
    private static Func<SecuredPod, Violation?> UnlessInUserNamespace(Func<SecuredPod, Violation?> check) =>
        pod => pod.Spec.HostUsers == false ? null : check(pod);
}
