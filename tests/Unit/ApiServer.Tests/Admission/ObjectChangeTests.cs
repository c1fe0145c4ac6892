using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>What webhooks and policies cannot change.</summary>
public sealed class ObjectChangeTests
{
    [Fact]
    public void The_status_of_a_new_object_is_kept()
    {
        var write = Requests.Write(new InMemoryObjects(), "resourcequotas", """{"metadata":{"name":"a"},"status":{}}""");
        var changed = new ApiObject(Requests.Json(write.Object!.Document.ToJsonString()));
        changed.Edit()["spec"] = Requests.Json("""{"hard":{"pods":"2"}}""");
        changed.Edit()["status"] = Requests.Json("""{"used":{"pods":"1"}}""");

        Assert.True(ObjectChange.Set(write, changed, write.Resource.Schema));

        Assert.NotNull(write.Object.Document["spec"]!["hard"]);
        Assert.Null(write.Object.Document["status"]?["used"]);
    }

    [Fact]
    public void Managed_fields_that_cannot_be_read_are_not_taken()
    {
        var write = Requests.Write(new InMemoryObjects(), "configmaps", """{"metadata":{"name":"a"}}""");
        var changed = new ApiObject(Requests.Json("""{"metadata":{"name":"a","managedFields":[{"manager":"x"}]}}"""));
        ObjectChange.Set(write, changed, write.Resource.Schema);
        Assert.False(write.Object!.Metadata.Has("managedFields"));
    }

    [Theory]
    [InlineData("configmaps", """{"metadata":{"name":"a","namespace":"default"}}""", """{"metadata":{"name":"a"}}""", "default")]
    [InlineData("nodes", """{"metadata":{"name":"a"}}""", """{"metadata":{"name":"a","namespace":"default"}}""", "")]
    public void A_missing_or_needless_namespace_is_corrected(string resource, string before, string after, string expected)
    {
        var write = Requests.Write(new InMemoryObjects(), resource, before);
        ObjectChange.Set(write, new ApiObject(Requests.Json(after)), write.Resource.Schema);
        Assert.Equal(expected, write.Object!.Metadata.Namespace);
    }
}
