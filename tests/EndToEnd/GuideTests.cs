using MiniKube.EndToEnd.Tests.Guide;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Runs the commands of the guide as they stand on its pages, and checks what the pages say they print.</summary>
public sealed class GuideTests
{
    private static readonly ClusterPaths Paths = new("/var/lib/mk-e2e-guide");

    [Fact]
    public async Task A_first_cluster_answers_the_five_questions()
    {
        var firstCluster = GuidePage.Steps("start/first-cluster.md");
        var questions = GuidePage.Steps("learn/how-it-works.md");
        var stop = firstCluster.FindIndex(step => step.Heading == "Stop the cluster");
        Assert.Equal(5, questions.DistinctBy(step => step.Heading).Count(step => step.Heading.EndsWith('?')));

        await WipeAsync();
        try
        {
            foreach (var step in firstCluster[..stop].Concat(questions).Concat(firstCluster[stop..])) await step.RunAsync(AsRootAsync);
            Assert.False(File.Exists(Paths.SpecFile));
        }
        finally
        {
            await WipeAsync();
        }
    }

    [Fact]
    public async Task A_simulated_cluster_does_what_its_page_says()
    {
        await using var user = await OrdinaryUser.CreateAsync();
        foreach (var step in GuidePage.Steps("test/simulated-cluster.md")) await step.RunAsync(user.RunAsync);
    }

    private static async Task WipeAsync()
    {
        if (Directory.Exists(Paths.Root)) (await AsRootAsync("./mk down --wipe")).MustSucceed();
    }

    /// <summary>Root needs no sudo, and sets KUBECONFIG as the page says. The state folder is not the default one, which may have a
    /// developer's cluster.</summary>
    private static Task<ToolResult> AsRootAsync(string commands) => Shell.RunAsync($$"""
        set -e
        cd "{{LocalClusterFixture.Root}}"
        sudo() { "$@"; }
        {{commands}}
        """, new Dictionary<string, string> { ["MK_STATE"] = Paths.Root, ["KUBECONFIG"] = Paths.AdminKubeconfig }, Shell.BuildTimeout);
}
