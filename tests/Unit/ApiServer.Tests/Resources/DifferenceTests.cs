using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>The diffs in errors. That they are those of Kubernetes is tested with its recorded answers.</summary>
public sealed class DifferenceTests
{
    [Theory]
    [InlineData("a b c", "a b c", "")]
    [InlineData("a", "b", "@@ -1 +1 @@|-a|+b|")]
    [InlineData("a b c d e f g h i", "b c d e f g h i j", "@@ -1,4 +1,3 @@|-a| b| c| d|@@ -7,3 +6,4 @@| g| h| i|+j|")]
    [InlineData("a b c d e f g", "b c d e f g h", "@@ -1,7 +1,7 @@|-a| b| c| d| e| f| g|+h|")]
    public void Changes_that_are_far_apart_have_hunks_of_their_own(string before, string now, string expected) =>
        Assert.Equal(expected, UnifiedDiff.Of(before.Split(' '), now.Split(' ')).Replace('\n', '|'));

    [Fact]
    public void A_diff_that_takes_too_many_steps_is_still_correct()
    {
        string[] before = [.. Enumerable.Range(0, 20_000).Select(i => $"{i % 150}")];
        string[] now = [.. before.Reverse()];

        string[] lines = UnifiedDiff.Of(before, now).Split('\n');

        Assert.Equal(before, lines.Where(line => line is [' ' or '-', ..]).Select(line => line[1..]));
        Assert.Equal(now, lines.Where(line => line is [' ' or '+', ..]).Select(line => line[1..]));
    }

    [Fact]
    public void A_large_value_has_no_diff()
    {
        var large = new PodSpec { Containers = [new() { Env = [.. Enumerable.Repeat(new EnvVar { Name = "A" }, 10_000)] }] };
        Assert.Equal("", InternalValue.Difference(large, new PodSpec()));
    }

    [Fact]
    public void A_diff_shows_the_members_that_are_elsewhere_in_the_internal_type() => Assert.Contains(
        "\"SecurityContext\": {\n-  \"HostNetwork\": false,\n+  \"HostNetwork\": true,\n",
        InternalValue.Difference(new PodSpec(), new PodSpec { HostNetwork = true }), StringComparison.Ordinal);
}
