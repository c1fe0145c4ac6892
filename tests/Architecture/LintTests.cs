using System.Diagnostics;
using System.Security.Cryptography;

namespace MiniKube.Architecture.Tests;

/// <summary>No file escapes the linter.</summary>
public sealed class LintTests
{
    private static readonly string Exempt = Path.Combine(Repository.Root, "tests", "Lint", "exempt.txt");

    [Fact]
    public void The_list_of_exempt_files_is_closed() => Assert.Equal("c3adb71d71a803b94a5908a351f716f787d8ce6eecca4e112150d5f02734195d",
        Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(Exempt))));

    [Fact]
    public async Task The_linter_gives_the_recommended_rules_to_this_file_and_not_to_an_exempt_one()
    {
        var folder = Directory.CreateTempSubdirectory("mk-lint-");
        try
        {
            using var msbuild = Process.Start(new ProcessStartInfo(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet",
            [
                "msbuild", $"{Repository.Root}/tests/Architecture", "-nologo", "-nodeReuse:false", "-t:LintNewFiles", "-p:Lint=true",
                $"-p:IntermediateOutputPath={folder}/",
            ])
            { RedirectStandardOutput = true })!;
            var output = await msbuild.StandardOutput.ReadToEndAsync();
            await msbuild.WaitForExitAsync();
            Assert.True(msbuild.ExitCode == 0, output);
            var rules = await File.ReadAllTextAsync($"{folder}/lint.globalconfig");
            Assert.Contains($"/{nameof(LintTests)}.cs]", rules, StringComparison.Ordinal);
            Assert.Contains("dotnet_diagnostic.CA2211.severity = error", rules, StringComparison.Ordinal);
            Assert.DoesNotContain($"/{nameof(LayoutTests)}.cs]", rules, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
