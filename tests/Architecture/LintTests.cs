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
    public void The_build_gives_the_recommended_rules_to_this_file_and_not_to_an_exempt_one()
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd('/')).Name;
        var rules = File.ReadAllText($"{Repository.Root}/artifacts/obj/Architecture.Tests/{configuration}/lint.globalconfig");
        Assert.Contains($"/{nameof(LintTests)}.cs]", rules, StringComparison.Ordinal);
        Assert.Contains("dotnet_diagnostic.CA2211.severity = error", rules, StringComparison.Ordinal);
        Assert.DoesNotContain($"/{nameof(LayoutTests)}.cs]", rules, StringComparison.Ordinal);
    }
}
