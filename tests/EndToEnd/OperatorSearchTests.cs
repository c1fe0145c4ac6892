using System.Text;
using System.Xml.Linq;
using Microsoft.Playwright;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary><c>mk explore</c> on the example operator, as the user nobody. The scenario's first step is valid only with the webhook.
/// </summary>
public sealed class OperatorSearchTests : IAsyncLifetime
{
    private const string Markup = "</pre></td><img id=injected src=x>]]>&amp;", Password = "correct-horse-battery-staple";
    private const string Crash = "crash after create secrets default/orders";

    /// <summary>A search with findings waits 16 times for its patience, whose clock goes five times slower on a busy machine.</summary>
    private const string Explore = "mk explore -f config -f install.yaml --scenario scenario --patience 2s --timeout 5m";

    /// <summary>What the report must offer. It is run beside the search, in a copy of the folder.</summary>
    private const string Repeat = $"{Explore} --only '{Crash}' --output-dir mk-explore/repeat -- ./operator";

    /// <summary>Leaves one fault for each bug, and one that does no harm.</summary>
    private const string Search = $"{Explore} "
        + "--skip 'lost *' --skip 'error *' --skip 'conflict *' --skip 'expired *' --skip 'restart *' --skip 'stale databases*' "
        + "--skip '* patch *' --skip '* update *' --skip '* create * default/billing*' --skip 'crash after create pods *' "
        + "--skip 'stale * delete *' --skip 'pause *' --skip 'missed *'";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-search-").FullName;

    private string Home => $"{_folder}/home";

    /// <summary>Adds markup to an object and to the operator's log, and the value of a Secret to that log.</summary>
    public async ValueTask InitializeAsync() => (await Shell.RunAsync($$"""
        set -e; cd {{_folder}}; mkdir bin dotnet home home/tmp
        cp -r {{AppContext.BaseDirectory}}../../ExampleOperator/{{new DirectoryInfo(AppContext.BaseDirectory).Name}} home/program
        for name in config install.yaml scenario; do cp -r {{LocalClusterFixture.Root}}/deploy/examples/operator/$name home; done
        echo '  annotations: {note: "{{Markup}}"}' >>home/scenario/1-orders.yaml
        echo '{apiVersion: v1, kind: Secret, metadata: {name: license}, stringData: {key: {{Password}} } }' >home/config/license.yaml
        printf '%s\n' '#!/bin/sh' 'echo "starting {{Markup}} with {{Password}}"' 'exec program/database-operator "$@"' >home/operator
        chmod 755 . home/operator; mkdir home/copy
        cp -al home/config home/install.yaml home/scenario home/operator home/program home/copy; chown -R 65534:65534 home
        """)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task An_ordinary_user_finds_the_three_bugs_repeats_one_and_sees_them_fixed()
    {
        var (found, mended) = (RunAsync($"{Search} -- ./operator"), RunAsync($"{Search} --output-dir fixed -- ./operator --fixed"));
        var repeated = RunAsync($"cd copy; {Repeat}");
        await Task.WhenAll(found, mended, repeated);

        var search = (await found).MustSay("3 findings");
        Assert.Equal(1, search.ExitCode);
        var results = Results("mk-explore");
        AssertFound(results, Crash, "data.orders is missing");
        AssertFound(results, "stale pods from create pods default/orders", "pods default/orders-*: found 2, expected 1");
        AssertFound(results, "operator down during the scenario's delete", "data.billing is \"secret/billing\", expected nothing");
        (await mended).MustSucceed();
        Assert.Equal(results.Keys.ToDictionary(fault => fault, _ => (XElement?)null), Results("fixed"));
        foreach (var file in Directory.GetFiles($"{Home}/mk-explore")) AssertNoSecret(await File.ReadAllTextAsync(file));
        AssertNoSecret(search.Output + search.Error);

        Assert.Equal(Repeat, await CheckPageAsync());
        search.MustSay(Repeat);
        Assert.Equal(1, (await repeated).MustSay("1 finding in 1 run").ExitCode);
        AssertFound(Results("copy/mk-explore/repeat"), Crash, "data.orders is missing");

        Assert.Equal(2, (await RunAsync("mk explore -f absent.yaml --scenario scenario -- ./operator")).MustSay("absent.yaml").ExitCode);
        await Shell.UntilAsync("no process and no file is left", async () =>
        {
            var left = await Shell.RunAsync($"find {Home}/tmp -name 'mk-*'; pgrep -a -u 65534 -f '{_folder}/|^program/database-operator'");
            return (left.Output.Length == 0, left.Output);
        });
    }

    /// <returns>The command that repeats the crash.</returns>
    private async Task<string> CheckPageAsync()
    {
        await using var browser = await ConsolePage.OpenAsync($"file://{Home}/mk-explore/report.html");
        var page = browser.Page;
        Assert.Equal("3 findings", await page.Locator("#verdict").InnerTextAsync());
        var finding = page.Locator($"section.finding:has(h2:has-text('{Crash}'))");
        Assert.Contains("secrets default/orders", await finding.Locator("td.hit").InnerTextAsync(), StringComparison.Ordinal);
        await CheckPartingAsync(finding.Locator("tr.parting"));
        Assert.Contains(Markup, await finding.Locator("table.runs").TextContentAsync(), StringComparison.Ordinal);

        await finding.Locator("details.log summary").ClickAsync();
        var log = await finding.Locator("details.log pre").InnerTextAsync();

        // The operator starts, starts again after the crash, and is restarted to see whether that heals the damage.
        Assert.Equal(3, log.Split('\n').Count(line => line.Contains($"starting {Markup} with ", StringComparison.Ordinal)));
        Assert.Contains("webhook: orders gets the default version", log, StringComparison.Ordinal);
        Assert.Contains("reconciled billing", log, StringComparison.Ordinal);
        Assert.Equal(0, await page.Locator("#injected").CountAsync());
        Assert.Empty(browser.Errors);
        await browser.TakePicturesAsync("explore");
        return await finding.Locator("pre.repeat").InnerTextAsync();
    }

    /// <summary>Only the good run writes the entry.</summary>
    private static async Task CheckPartingAsync(ILocator row)
    {
        var (good, bad) = (row.Locator("td.good"), row.Locator("td.bad"));
        Assert.Contains("configmaps default/databases", await good.InnerTextAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("data.orders", await bad.TextContentAsync(), StringComparison.Ordinal);
        var (left, right) = ((await good.BoundingBoxAsync())!, (await bad.BoundingBoxAsync())!);
        Assert.Equal(left.Y, right.Y);
        Assert.InRange(right.X, left.X + left.Width - 1, row.Page.ViewportSize!.Width - right.Width);
    }

    /// <summary>The test cases of the JUnit file, each with its failure, error or reason for being skipped.</summary>
    private Dictionary<string, XElement?> Results(string folder)
    {
        var suite = Assert.Single(XDocument.Load($"{Home}/{folder}/junit.xml").Descendants("testsuite"));
        Assert.Equal(suite.Elements("testcase").Count(), (int)suite.Attribute("tests")!);
        Assert.Equal(suite.Descendants("failure").Count(), (int)suite.Attribute("failures")!);
        return suite.Elements("testcase").ToDictionary(test => (string)test.Attribute("name")!, test => test.Elements().FirstOrDefault());
    }

    private static void AssertFound(Dictionary<string, XElement?> results, string fault, string problem) => Assert.Contains(results,
        result => result.Key.StartsWith(fault, StringComparison.Ordinal) && result.Value is { Name.LocalName: "failure" } failure
            && failure.Value.Contains(problem, StringComparison.Ordinal));

    private static void AssertNoSecret(string text)
    {
        Assert.DoesNotContain(Password, text, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToBase64String(Encoding.UTF8.GetBytes(Password)), text, StringComparison.Ordinal);
        // The passwords that the operator generates, as they are and in base64, and the key of its webhook.
        Assert.DoesNotMatch("[0-9A-F]{24}|([MNOQR][A-Za-z0-9]{3}){8}|PRIVATE KEY", text);
    }

    /// <summary>Where user namespaces are denied, the operators of all searches would listen on the same port of one network.</summary>
    private Task<ToolResult> RunAsync(string script) => Nobody.RunAsync(_folder, script);
}
