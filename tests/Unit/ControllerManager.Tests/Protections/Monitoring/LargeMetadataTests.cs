using System.Text;
using System.Text.Json;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControllerManager.Tests.Protections.Monitoring;

/// <summary>An object is decoded before the limits of its group apply, so decoding must take little memory.</summary>
public sealed class LargeMetadataTests
{
    private static readonly ResourceType Things = new() { Group = "example.com", Version = "v1", Kind = "Thing", Plural = "things" };

    [Theory]
    [InlineData("ownerReferences")]
    [InlineData("finalizers")]
    [InlineData("unknown")]
    public void Values_that_are_not_kept_take_no_memory(string member)
    {
        PartialObject.Read(Things, Json(member, "{}", bytes: 100));
        var json = Json(member, "{}", ApiLimits.ObjectBytes / 2);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal("u", PartialObject.Read(Things, json).Uid);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, json.Length);
    }

    [Theory]
    [InlineData("ownerReferences", """{"name":"a"}""")]
    [InlineData("finalizers", "\"a\"")]
    public void A_list_that_no_stored_object_can_have_is_refused(string member, string item) =>
        Assert.Throws<JsonException>(() => PartialObject.Read(Things, Json(member, item, ApiLimits.ObjectBytes + 100)));

    [Fact]
    public void An_owner_with_very_many_values_is_not_decoded()
    {
        var owner = $$"""{"name":"a","unknown":[{{string.Join(',', Enumerable.Repeat("{}", 2000))}}]}""";
        Assert.Empty(PartialObject.Read(Things, Json("ownerReferences", owner, bytes: owner.Length + 1)).Owners);
    }

    [Fact]
    public void A_large_object_keeps_only_the_finalizers_of_the_garbage_collector()
    {
        string[] finalizers = ["orphan", new('x', 100_000), "foregroundDeletion", "orphan"];
        var large = new PartialObject(Things, new() { Finalizers = finalizers });
        Assert.Equal(["orphan", "foregroundDeletion"], GroupLimits.Reduce(large).Finalizers);
    }

    private static byte[] Json(string member, string item, int bytes) => Encoding.UTF8.GetBytes(
        $$$"""{"metadata":{"{{{member}}}":[{{{string.Join(',', Enumerable.Repeat(item, bytes / (item.Length + 1)))}}}],"uid":"u"}}""");
}
