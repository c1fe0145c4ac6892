using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Objects;

public sealed class ApiObjectTests
{
    private const string Config =
        """{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","labels":{"x":"y"}},"data":{"k":"v"},"later":1}""";

    [Fact]
    public void The_record_is_made_once_and_again_after_a_change_of_the_document()
    {
        var obj = new ApiObject(Requests.Json(Config));
        ConfigMap first = obj.As<ConfigMap>();

        Assert.Same(first, obj.As<ConfigMap>());
        obj.Edit()["data"]!["k"] = "w";
        Assert.Equal("w", obj.As<ConfigMap>().Data!["k"]);
    }

    [Fact]
    public void A_change_of_the_record_is_one_of_the_document_and_keeps_unknown_members()
    {
        var obj = new ApiObject(Requests.Json(Config));

        obj.Set(obj.As<ConfigMap>() with { Immutable = true });

        Assert.True((bool)obj.Document["immutable"]!);
        Assert.Equal(1, (int)obj.Document["later"]!);
        Assert.True(JsonNode.DeepEquals(obj.Document, JsonNode.Parse(obj.Json)));
    }

    [Fact]
    public void Metadata_that_is_set_to_what_it_is_leaves_the_record()
    {
        var obj = new ApiObject(Requests.Json(Config));
        ConfigMap record = obj.As<ConfigMap>();

        obj.Metadata.Name = "a";
        obj.Metadata.SetLabel("x", "y");
        obj.Metadata.Remove("generation");
        Assert.Same(record, obj.As<ConfigMap>());
        obj.Metadata.SetLabel("x", "z");

        Assert.Equal("z", obj.As<ConfigMap>().Metadata!.Labels!["x"]);
    }

    [Fact]
    public void A_change_of_the_metadata_converts_only_the_metadata()
    {
        var obj = new ApiObject(Requests.Json(Config));
        ConfigMap first = obj.As<ConfigMap>();

        obj.Metadata.Name = "b";
        obj.Metadata.Generation = 2;
        Assert.Same(first.Data, obj.As<ConfigMap>().Data);
        Assert.Equal(("a", "b"), (first.Metadata!.Name, obj.As<ConfigMap>().Metadata!.Name));

        obj.Edit()["data"]!["k"] = "w";
        obj.Metadata.Name = "c";
        Assert.Equal("w", obj.As<ConfigMap>().Data!["k"]);
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("b", false)]
    public void The_old_record_shares_an_equal_spec_and_keeps_its_own_metadata_and_status(string node, bool isShared)
    {
        var (old, changed) = (PodOf("1", "a", "Pending"), PodOf("2", node, "Running"));
        Pod now = changed.As<Pod>();

        old.ShareRecordOf(changed);

        Pod before = old.As<Pod>();
        Assert.Equal(isShared, ReferenceEquals(now.Spec, before.Spec));
        Assert.Equal(("1", "a", "Pending"), (before.Metadata!.Uid, before.Spec!.NodeName, before.Status!.Phase));
    }

    [Fact]
    public void Every_kind_of_change_is_seen_by_the_next_comparison_and_measurement()
    {
        ApiObject other = PodOf("1", "longer", "Pending");
        Action<ApiObject>[] changes = [o => o.Edit()["spec"]!["nodeName"] = "longer", o => o.Set(other.As<Pod>()), o => o.Set(other.Json)];
        Assert.All(changes, change =>
        {
            var (old, obj) = (PodOf("1", "a", "Pending"), PodOf("1", "a", "Pending"));
            Assert.True(obj.HasSameBody(old));
            long bytes = obj.Extent.Bytes;

            change(obj);

            Assert.False(obj.HasSameBody(old));
            Assert.True(obj.Extent.Bytes > bytes);
        });
    }

    [Fact]
    public void Changes_of_the_record_convert_only_what_has_changed()
    {
        ApiObject obj = PodOf("1", "a", "Pending");
        JsonNode? metadata = obj.Document["metadata"];

        obj.Set(obj.As<Pod>() with { Status = null });
        obj.Set(obj.As<Pod>() with { Spec = obj.As<Pod>().Spec! with { NodeName = "b" } });

        Assert.Same(metadata, obj.Document["metadata"]);
        Assert.Equal("b", (string?)obj.Document["spec"]!["nodeName"]);
        Assert.False(obj.Document.ContainsKey("status"));
    }

    [Fact]
    public void A_copy_changes_on_its_own()
    {
        var obj = new ApiObject("""{"metadata":{"name":"a"}}"""u8.ToArray());
        ApiObject copy = obj.Copy();

        copy.Metadata.Name = "b";

        Assert.Equal(("a", "b"), (obj.Metadata.Name, copy.Metadata.Name));
        Assert.False(obj.HasSameContent(copy));
    }

    /// <summary>From its defaults to its validation an object that admission does not change is converted once.</summary>
    [Fact]
    public void Strategy_and_validation_share_the_record()
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "pods", name: "p");
        var obj = new ApiObject(
            Requests.Json(
                """{"metadata":{"name":"p","namespace":"default","uid":"u"},"spec":{"containers":[{"name":"a","image":"x"}]}}"""));
        DocumentRules.Initialize(context, obj);
        DocumentRules.Default(PodResource.Descriptor, obj);
        Pod record = obj.As<Pod>();

        DocumentRules.Default(PodResource.Descriptor, obj);
        PodResource.Descriptor.Strategy.PrepareForCreate(context, obj);
        DocumentRules.ValidateCreate(context, obj);

        Assert.Same(record, obj.As<Pod>());
    }

    private static ApiObject PodOf(string uid, string node, string phase) =>
        new(Requests.Json($$"""{"metadata":{"uid":"{{uid}}"},"spec":{"nodeName":"{{node}}"},"status":{"phase":"{{phase}}"} }"""));
}
