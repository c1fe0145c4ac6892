using System.Globalization;
using static MiniKube.Testing.Host.Sandbox.SandboxPaths;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Shows files of the machine so that they cannot be changed: as an overlay whose changes stay in memory, or read-only where the
/// kernel refuses that.</summary>
/// <param name="mountPoints">The machine's. An overlay does not include the mounts below its folder, so they are shown one by one.</param>
/// <param name="known">Of a folder with mounts below it, only these paths and their entries are shown, because there can be thousands.
/// </param>
internal sealed class PrivateCopies(List<string> mountPoints, HashSet<string> known)
{
    private int _layers;

    /// <summary>For use after the sandbox is entered. A path that the machine no longer has is left out.</summary>
    /// <param name="top">The copy appears at its own path below this folder.</param>
    public void Show(string path, string top)
    {
        var (source, place) = (new DirectoryInfo(Machine + path), top + path);
        if (source.LinkTarget is { } target) File.CreateSymbolicLink(place, target);
        else if (source.Exists) ShowFolder(path, top);
        else if (File.Exists(source.FullName))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(place)!);
            if (!File.Exists(place)) File.WriteAllBytes(place, []);
            SandboxCalls.BindReadOnly(source.FullName, place);
        }
    }

    private void ShowFolder(string path, string top)
    {
        var place = Directory.CreateDirectory(top + path).FullName;
        if (mountPoints.Exists(point => IsBelow(point, path)))
        {
            SandboxCalls.MountEmpty(place);
            var all = known.Contains(path) ? Entries(Machine + path).Select(entry => entry[Machine.Length..]) : [];
            foreach (var entry in all.Union(EntriesToward(path, known), StringComparer.Ordinal)) Show(entry, top);
            return;
        }

        var layer = string.Create(CultureInfo.InvariantCulture, $"{Pod}/layers/{++_layers}");
        var (upper, work) = (Directory.CreateDirectory($"{layer}/upper"), Directory.CreateDirectory($"{layer}/work"));
        if (!SandboxCalls.TryOverlay(Machine + path, upper.FullName, work.FullName, place))
            SandboxCalls.BindReadOnly(Machine + path, place);
    }
}
