using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The settings of the build and the linter, in a clone that has only the smallest project.</summary>
[Trait("Part", "long")]
public sealed class BuildTests : IAsyncLifetime
{
    private const string Project = "src/Machinery/Limits";
    private const string Git = "git -c user.name=test -c user.email=test@localhost -c commit.gpgSign=false";
    private const string Quietly = "-nologo -v:quiet -nodeReuse:false";

    private const string Build = $"dotnet build {Quietly} -p:RestoreLockedMode=true";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-build-").FullName;

    public async ValueTask InitializeAsync() => (await RunAsync($"""
        set -e
        (cd {LocalClusterFixture.Root}
          cp -r --parents Directory.* global.json .editorconfig .gitignore tests/Directory.* tests/Lint {Project} {_folder})
        {Git} init -q; {Git} remote add origin https://github.com/example/example.git; {Git} add .; {Git} commit -qm first
        """)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task Only_the_linter_reports_findings_and_neither_it_nor_a_commit_causes_a_compilation()
    {
        const string Written = "stat -c %y artifacts/obj/Limits/release/*.dll";
        await File.WriteAllTextAsync($"{_folder}/{Project}/New.cs", """
            namespace MiniKube.Machinery.Limits;

            public static class New
            {
                public static int Recommended;
                private static int styled;
                public static int Blocked() => Task.FromResult(styled++).WaitAsync(TimeSpan.Zero).Result;
                public static Type? Trimmed(string name) => Type.GetType(name);
            }
            """);
        var first = (await RunAsync($"({Build} tests/Lint/Lint.csproj && {Build} {Project}) >&2 && {Written}")).MustSucceed().Output;

        (await RunAsync($"LintedProjects=$PWD/{Project}/Limits.csproj dotnet msbuild tests/Lint/Analyze.proj {Quietly}"))
            .MustFail().MustSay("error CA2211").MustSay("error IDE1006").MustSay("error VSTHRD002").MustSay("error IL2057");

        var second = await RunAsync($"{Git} add . && {Git} commit -qm second && {Build} {Project} >&2 && {Written}");
        Assert.Equal(first, second.MustSucceed().Output);
    }

    /// <summary>An SDK that was built from source has its own builds of some packages in that folder, with other hashes.</summary>
    [Fact]
    public async Task Packages_that_come_with_the_SDK_are_not_used()
    {
        var ask = $"mkdir -p packs; dotnet msbuild {Project} -getProperty:RestoreAdditionalProjectSources -p:_WorkloadLibraryPacksFolder=$PWD/packs";
        (await RunAsync($"{ask} -p:DisableImplicitLibraryPacksFolder=false")).MustSucceed().MustSay($"{_folder}/packs");
        Assert.Equal("", (await RunAsync(ask)).MustSucceed().Output.Trim());
    }

    private Task<ToolResult> RunAsync(string script) => Shell.RunAsync($"cd {_folder}; {script}", timeout: Shell.BuildTimeout);
}
