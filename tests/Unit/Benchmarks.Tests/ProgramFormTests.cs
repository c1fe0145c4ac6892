using MiniKube.Benchmarks.Api;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Benchmarks.Store;
using MiniKube.Benchmarks.Testing;

namespace MiniKube.Benchmarks.Tests;

public sealed class ProgramFormTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_program_is_native_unless_its_file_has_an_assembly_beside_it()
    {
        Assert.Throws<OptionException>(() => ProgramForm.Of($"{_folder}/mk"));
        File.WriteAllText($"{_folder}/mk", "");
        var link = File.CreateSymbolicLink($"{_folder}/mk-store", "mk").FullName;
        Assert.Equal(ProgramForm.Native, ProgramForm.Of(link));

        File.WriteAllText($"{_folder}/mk.dll", "");
        Assert.Equal(ProgramForm.Ordinary, ProgramForm.Of(link));
    }

    [Fact]
    public void The_bundle_supplies_the_programs_that_no_other_option_names()
    {
        File.WriteAllText($"{_folder}/mk-store", "");
        var api = Read<ApiBenchmarkOptions>("--store", "/other");
        var cluster = ClusterBenchmarkOptions.Parse(["--bundle", _folder]);

        Assert.Equal(($"{_folder}/mk-apiserver", "/other"), (Assert.Single(api.Ours), api.Store));
        Assert.Equal($"{_folder}/mk-store", Read<StoreBenchmarkOptions>("--only", "ours").Binary);
        Assert.Equal($"{_folder}/mk-testing-host", Read<TestingBenchmarkOptions>().Host);
        Assert.Equal(($"{_folder}/mk", _folder), (cluster.Mk, cluster.Package));
    }

    private T Read<T>(params string[] arguments)
        where T : class, IBenchmarkOptions => BenchmarkCommand.Read<T>("any", [.. arguments, "--bundle", _folder]).Options!;
}
