using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.ApiServer.Tests.Resources;

public sealed class ResourceTableTests
{
    public static TheoryData<string> Stored => [.. ResourceTable.All.Where(r => r.Virtual is null).Select(Strategies.NameOf)];

    [Fact]
    public void No_two_resources_share_a_name_or_a_place_in_the_store()
    {
        IEnumerable<ResourceDescriptor> all = ResourceTable.All.Concat(ResourceTable.Internal);

        Assert.Equal(all.Count(), all.Select(r => (r.Group, r.Version, r.Resource)).Distinct().Count());
        ResourceDescriptor[] stored = [.. all.Where(r => r.Virtual is null && r.StoredAs is null)];
        Assert.Equal(stored.Length, stored.Select(r => r.StoragePrefix).Distinct().Count());
    }

    [Fact]
    public void Every_row_of_the_catalogue_is_served() =>
        Assert.Equal(BuiltInResources.All, ResourceTable.All.Select(r => r.Type).Where(BuiltInResources.All.Contains));

    [Fact]
    public void Every_group_has_its_place_in_discovery() =>
        Assert.Empty(ResourceTable.All.Where(r => ApiPriorities.Of(r.Group, r.Version) == ApiPriorities.Custom).Select(r => r.Group));

    [Fact]
    public void A_descriptor_remains_the_same_key_once_its_subresources_have_been_read()
    {
        var descriptor = new ResourceDescriptor { Type = BuiltInResources.All[0] };
        int hash = descriptor.GetHashCode();
        Assert.Empty(descriptor.Subresources);
        Assert.Equal(hash, descriptor.GetHashCode());
    }

    [Theory]
    [MemberData(nameof(Stored))]
    public async Task Every_kind_answers_an_empty_object_with_errors_or_stores_it(string resource)
    {
        ResourceDescriptor descriptor = Strategies.Named(resource);
        RequestContext context = Strategies.Context(descriptor);
        var empty = new JsonObject { ["metadata"] = new JsonObject { ["name"] = "x" } };

        string errors = await Strategies.CreateErrorsAsync(context, (JsonObject)empty.DeepClone());
        string updateErrors = await Strategies.UpdateErrorsAsync(context, new ApiObject((JsonObject)empty.DeepClone()),
            new ApiObject((JsonObject)empty.DeepClone()));

        Assert.DoesNotContain("<nil>: ", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("<nil>: ", updateErrors, StringComparison.Ordinal);
    }

    [Fact]
    public void Selectable_fields_read_the_document()
    {
        var fields = ResourceTable.All.Single(r => r.QualifiedResource == "pods").Strategy.SelectableFields;
        var pod = JsonElement.Parse("""{"spec":{"nodeName":"n1","hostNetwork":true}}""");

        Assert.Equal("n1", fields["spec.nodeName"](pod));
        Assert.Equal("true", fields["spec.hostNetwork"](pod));
        Assert.Equal("", fields["status.phase"](pod));
        Assert.Equal("false", fields["spec.hostNetwork"](JsonElement.Parse("{}")));
    }
}
