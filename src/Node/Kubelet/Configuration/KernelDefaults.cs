using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>The kernel settings that <c>--protect-kernel-defaults</c> requires. Unlike Kubernetes, the kubelet does not change them
/// without that flag, because the machine may be somebody's laptop.</summary>
internal static class KernelDefaults
{
    private static readonly (string Name, string Value)[] Expected =
    [
        ("vm/overcommit_memory", "1"), ("vm/panic_on_oom", "0"), ("kernel/panic", "10"), ("kernel/panic_on_oops", "1"),
        ("kernel/keys/root_maxkeys", "1000000"), ("kernel/keys/root_maxbytes", "25000000"),
    ];

    /// <summary>Settings that the kernel lacks are ignored.</summary>
    /// <exception cref="FlagException">A setting has another value.</exception>
    public static void Require(string sysctls = "/proc/sys")
    {
        string[] problems =
        [
            .. from setting in Expected
               let file = Path.Combine(sysctls, setting.Name)
               where File.Exists(file)
               let actual = File.ReadAllText(file).Trim()
               where actual != setting.Value
               select $"invalid kernel flag: {setting.Name}, expected value: {setting.Value}, actual value: {actual}",
        ];
        if (problems.Length > 0) throw new FlagException($"--protect-kernel-defaults: {string.Join("; ", problems)}");
    }
}
