using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>Finds what works on the machine of the tests, but not on those of users.</summary>
public sealed partial class OtherSystemsTests
{
    /// <summary>sudo-rs keeps only the variables that are named. An old kubectl lacks <c>--cpu</c>, and a new one deprecates
    /// <c>--cpu-percent</c>; <c>mk autoscale</c> has both.</summary>
    [Theory]
    [InlineData("--preserve-env(?!=)|sudo -E")]
    [InlineData("kubectl autoscale .*--cpu")]
    public void Advice_works_with_any_sudo_and_kubectl(string pattern)
    {
        string[] files =
        [
            $"{Repository.Root}/README.md", $"{Repository.Root}/deploy/alerts/rules.yaml", .. Repository.SourceFiles(),
            .. Directory.GetFiles($"{Repository.Root}/docs", "*.md", SearchOption.AllDirectories),
        ];
        Assert.Empty(files.Where(file => Regex.IsMatch(File.ReadAllText(file), pattern)).Select(Repository.Relative));
    }

    /// <summary>The default of .NET ignores networks in <c>NO_PROXY</c>, and sends requests for localhost to the proxy.</summary>
    [Fact]
    public void Every_HTTP_client_chooses_its_proxy() => Assert.Empty(
        from file in Repository.SourceFiles()
        let text = File.ReadAllText(file)
        where NewClient().IsMatch(text) && !text.Contains("Proxy = ", StringComparison.Ordinal)
        select Repository.Relative(file));

    [GeneratedRegex(@"new (SocketsHttpHandler|HttpClientHandler|HttpClient(\(\)| \{))")]
    private static partial Regex NewClient();
}
