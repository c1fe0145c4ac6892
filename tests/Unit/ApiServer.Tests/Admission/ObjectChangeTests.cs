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
}
