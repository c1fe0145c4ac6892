using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed class StoredImageVolumeTests
{
    [Theory]
    [InlineData("""{"reference":"a"}""", "Always")]
    [InlineData("""{"reference":"a:1"}""", "IfNotPresent")]
    [InlineData("""{"reference":"a","pullPolicy":"Never"}""", "Never")]
    public void A_stored_volume_is_read_with_the_pull_policy_that_an_update_would_give_it(string image, string policy)
    {
        string pod = $$"""
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"},
             "spec":{"containers":[{"name":"c","image":"i"}],"volumes":[{"name":"v","image":{{image}} }]} }
            """;

        ReadOnlyMemory<byte> read = ForeignValues.ToOwnForm(PodResource.Descriptor, Encoding.UTF8.GetBytes(pod));

        Assert.Equal(policy, (string?)JsonNode.Parse(read.Span)!["spec"]!["volumes"]![0]!["image"]!["pullPolicy"]);
    }
}
