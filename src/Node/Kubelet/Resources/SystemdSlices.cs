using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The slices of systemd. Each call returns when it has taken effect, and throws an <see cref="IOException"/> if it has not.
/// </summary>
public interface ISlices
{
    /// <summary>Starts a slice with the properties. If it exists, it gets them.</summary>
    void Start(string unit, IReadOnlyDictionary<string, ulong> properties);

    /// <summary>Changes properties of a slice that has been started. They last until it is stopped.</summary>
    void Change(string unit, IReadOnlyDictionary<string, ulong> properties);

    /// <summary>Stops a slice and the units in it.</summary>
    void Remove(string unit);
}

/// <summary>Manages transient slices with systemd's own clients, so that the kubelet keeps no connection to D-Bus.</summary>
public sealed class SystemdSlices : ISlices
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private static readonly string[] Manager =
        ["call", "--", "org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager"];

    /// <summary>Why slices cannot be managed on this machine; null if they can.</summary>
    /// <param name="exists">Whether there is a file or a folder.</param>
    public static string? FindObstacle(Func<string, bool> exists) =>
        !exists("/run/systemd/system") ? "systemd is not running on this machine"
        : !exists("/run/dbus/system_bus_socket") ? "D-Bus is not running on this machine"
        : null;

    public void Start(string unit, IReadOnlyDictionary<string, ulong> properties)
    {
        // Without default dependencies, a shutdown does not stop the pods before the kubelet.
        string[] switches = ["MemoryAccounting", "b", "true", "TasksAccounting", "b", "true", "DefaultDependencies", "b", "false"];
        var created = Run("busctl", [.. Manager, "StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "replace",
            Text(properties.Count + (switches.Length / 3)), .. switches, .. Words(properties), "0"]) is null;
        if (!created) Change(unit, properties);
        Require("systemctl", ["start", "--", unit]);
    }

    public void Change(string unit, IReadOnlyDictionary<string, ulong> properties) =>
        Require("busctl", [.. Manager, "SetUnitProperties", "sba(sv)", unit, "true", Text(properties.Count), .. Words(properties)]);

    public void Remove(string unit) => Require("systemctl", ["stop", "--", unit]);

    private static string Text(IFormattable number) => number.ToString(null, CultureInfo.InvariantCulture);

    private static IEnumerable<string> Words(IReadOnlyDictionary<string, ulong> properties) =>
        properties.SelectMany(property => new[] { property.Key, "t", Text(property.Value) });

    private static void Require(string program, string[] arguments)
    {
        if (Run(program, arguments) is { } problem) throw new IOException($"cgroup driver systemd: {program}: {problem}");
    }

    /// <returns>Why it failed; null if it did not.</returns>
    private static string? Run(string program, string[] arguments)
    {
        try
        {
            var result = Programs.Run(new ProcessStartInfo(program, arguments), MaxWait);
            return result.ExitCode == 0 ? null : result.Error.Trim();
        }
        catch (TimeoutException)
        {
            return "systemd does not respond";
        }
        catch (Win32Exception e)
        {
            return e.Message;
        }
    }
}
