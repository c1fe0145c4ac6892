using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The scripts of the Dockerfile, on the real bundle and without Docker.</summary>
public sealed class ComposeImageTests : IDisposable
{
    private static readonly string Scripts = $"{LocalClusterFixture.Root}/deploy/images";
    private static readonly string Bundle = TestedPrograms.OrdinaryBundle;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-image-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("true", true)]
    [InlineData("LC_ALL=C sed -i s/GLIBC_2/GLIBC_9/g mk-store", false)]
    [InlineData("echo for another system >mk", false)]
    public async Task A_bundle_is_reused_only_if_its_executables_can_start(string change, bool isKept)
    {
        (await Shell.RunAsync($"""
            set -e; cd {_folder}; {Scripts}/drop-foreign-bundle bundle; mkdir bundle
            for program in mk mk-store; do cp {Bundle}/$program {Bundle}/$program.runtimeconfig.json bundle; done
            (cd bundle; {change})
            {Scripts}/drop-foreign-bundle bundle
            """)).MustSucceed();
        Assert.Equal(isKept, Directory.Exists($"{_folder}/bundle"));
    }

    [Fact]
    public async Task The_runtime_keeps_every_assembly_that_the_bundle_refers_to_directly_or_not()
    {
        var dotnet = Path.GetFullPath(RuntimeEnvironment.GetRuntimeDirectory() + "../../..");
        (await Shell.RunAsync($"{Scripts}/runtime {Bundle} {_folder} {dotnet}")).MustSucceed();
        var (all, kept) = (AssembliesOf(dotnet), AssembliesOf(_folder));

        // This facade refers to everything.
        HashSet<string> needed = ["netstandard"];
        Queue<string> files = new(Directory.GetFiles(Bundle, "*.dll"));
        while (files.TryDequeue(out var file))
            foreach (var next in ReferencesOf(file).Where(needed.Add).SelectMany(name => all[name])) files.Enqueue(next);

        Assert.Contains("System.Private.Xml", needed);
        Assert.Empty(needed.Where(all.Contains).Except(kept.Select(assembly => assembly.Key)));
        Assert.Empty(kept["Microsoft.AspNetCore.Mvc.Core"]);
    }

    private static ILookup<string, string> AssembliesOf(string dotnet) =>
        Directory.GetFiles($"{dotnet}/shared", "*.dll", SearchOption.AllDirectories)
            .ToLookup(file => Path.GetFileNameWithoutExtension(file));

    private static List<string> ReferencesOf(string file)
    {
        using var assembly = new PEReader(File.OpenRead(file));
        var metadata = assembly.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(reference => metadata.GetString(metadata.GetAssemblyReference(reference).Name))];
    }
}
