using System.Runtime.InteropServices;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>Chooses the files that pods need to run programs of either form.</summary>
internal static class ProgramsForPods
{
    /// <summary>Takes the paths of programs in one folder.</summary>
    /// <exception cref="ClusterException">One is missing, or pods could not read what they mount.</exception>
    public static PodPrograms ForPods(this ProgramForm form, IReadOnlyList<string> programs) => form switch
    {
        NativeForm native => PodPrograms.OfExecutable(
            programs, native.Provide(Path.Combine(Path.GetDirectoryName(programs[0])!, NativeForm.FileName)), native.NativeBuild),
        AssemblyForm assemblies => PodPrograms.OfAssemblies(programs, assemblies.DotnetRoot, RuntimeEnvironment.GetRuntimeDirectory()),
    };
}
