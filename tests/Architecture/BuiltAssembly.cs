using System.Reflection;
using System.Runtime.Loader;

namespace MiniKube.Architecture.Tests;

internal static class BuiltAssembly
{
    /// <summary>Loads an assembly in a context of its own, which finds its references in the same folder.</summary>
    public static Assembly Load(string assembly)
    {
        var context = new AssemblyLoadContext(assembly);
        context.Resolving += (_, name) =>
            Path.Combine(Path.GetDirectoryName(assembly)!, name.Name + ".dll") is var file && File.Exists(file)
                ? context.LoadFromAssemblyPath(file)
                : null;
        return context.LoadFromAssemblyPath(assembly);
    }
}
