using System.Reflection;
using System.Runtime.InteropServices;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>.NET loads an assembly when it is first used, and by then a volume may hide its file.</summary>
internal static class OwnAssemblies
{
    private static readonly string[] Used = ["System.", "Microsoft.Win32.", "MiniKube.Machinery.Hosting"];

    public static string Runtime => RuntimeEnvironment.GetRuntimeDirectory();

    /// <summary>Loads all that a sandbox can use. The native executable has no such list, and needs nothing.</summary>
    public static void Load()
    {
        var files = (AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") as string ?? "").Split(Path.PathSeparator);
        foreach (var name in files.Select(file => Path.GetFileNameWithoutExtension(file)))
        {
            if (Used.Any(start => name.StartsWith(start, StringComparison.Ordinal))) Assembly.Load(name);
        }
    }
}
