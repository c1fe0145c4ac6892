using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>A namespace goes in two steps: marked, and removed once its finalizer is gone.</summary>
public sealed class NamespaceLifecycleTests
{
    private static readonly ResourceStrategy Strategy = NamespaceResource.Descriptor.Strategy;

    [Fact]
    public async Task A_new_namespace_is_labelled_with_its_name_and_waits_for_its_finalizer()
    {
        ApiObject ns = await NewAsync();

        Assert.Equal("""{"kubernetes.io/metadata.name":"team"}""", ns.Document["metadata"]!["labels"]!.ToJsonString());
        Assert.True(Strategy.HasPendingFinalizers(ns));
    }

    [Fact]
    public async Task A_delete_marks_it_terminating()
    {
        ApiObject ns = await NewAsync();

        Strategy.OnMarkedForDeletion(ns);

        Assert.Equal("Terminating", (string?)ns.Document["status"]!["phase"]);
    }

    [Fact]
    public async Task Only_the_finalize_subresource_removes_the_finalizer()
    {
        ApiObject old = await NewAsync();
        ApiObject emptied = old.Copy();
        emptied.Edit()["spec"] = new JsonObject();

        ApiObject updated = emptied.Copy();
        Strategy.PrepareForUpdate(Strategies.Context(NamespaceResource.Descriptor), updated, old);
        ApiObject finalized = emptied.Copy();
        Strategy.PrepareForSubresourceUpdate(Strategies.Context(NamespaceResource.Descriptor, "finalize"), "finalize", finalized, old);

        Assert.True(Strategy.HasPendingFinalizers(updated));
        Assert.False(Strategy.HasPendingFinalizers(finalized));
    }

    private static async Task<ApiObject> NewAsync() => new(await Strategies.CreateAsync(
        Strategies.Context(NamespaceResource.Descriptor), new JsonObject { ["metadata"] = new JsonObject { ["name"] = "team" } }));
}
