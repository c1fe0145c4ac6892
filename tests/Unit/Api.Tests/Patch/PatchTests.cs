using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Api.Tests.Patch;

public class PatchTests
{
    private static readonly SchemaNode Pods = SchemaRegistry.For<Pod>();

    [Theory]
    [InlineData("""{"a":[1,2]}""", """[{"op":"add","path":"/a/1","value":9},{"op":"add","path":"/a/-","value":3}]""",
        """{"a":[1,9,2,3]}""")]
    [InlineData("""{"a":1}""", """[{"op":"replace","path":"/a","value":null},{"op":"test","path":"/a","value":null}]""", """{"a":null}""")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"move","from":"/a/b","path":"/c"},{"op":"remove","path":"/a"}]""", """{"c":1}""")]
    [InlineData("""{"a/b":1,"m~n":2}""", """[{"op":"copy","from":"/a~1b","path":"/x"},{"op":"remove","path":"/m~0n"}]""",
        """{"a/b":1,"x":1}""")]
    [InlineData("{}", """[{"op":"test","path":"/a","value":null},{"op":"replace","path":"/a","value":1}]""", """{"a":1}""")]
    [InlineData("""{"a":[1,2]}""", """[{"op":"remove","path":"/a/-1"},{"op":"add","path":"/a/-1","value":3}]""", """{"a":[1,3]}""")]
    public void Json_patch(string document, string patch, string result) =>
        Assert.Equal(result, Patched(PatchMediaTypes.Json, document, patch));

    [Theory]
    [InlineData("""[{"op":"remove","path":"/x"}]""", 422)]
    [InlineData("""[{"op":"test","path":"/a","value":2}]""", 422)]
    [InlineData("""[{"op":"add","path":"/a/9/b","value":2}]""", 422)]
    [InlineData("""[{"op":"fly","path":"/a"}]""", 422)]
    [InlineData("""[{"op":"add"}]""", 422)]
    [InlineData("""[{"op":1,"path":"/a"}]""", 400)]
    [InlineData("""{"op":"add"}""", 400)]
    [InlineData("""[{""", 400)]
    public void A_bad_json_patch_is_refused(string patch, int code) =>
        Assert.Equal(code, Assert.Throws<StatusException>(() => Patched(PatchMediaTypes.Json, """{"a":1}""", patch)).Code);

    [Theory]
    [InlineData("add", "/a", "/labels/a", "path: \"/labels/a\": missing value: \"labels\" does not exist")]
    [InlineData("add", "/a", "/a/0/b", "path: \"/a/0/b\": missing value: the parent is not an object or an array")]
    [InlineData("remove", "/a", "/a.io~1b", "path: \"/a.io~1b\": missing value: \"a.io/b\" does not exist")]
    [InlineData("replace", "/a", "/a/1", "path: \"/a/1\": Unable to access invalid index: 1: invalid index referenced")]
    [InlineData("move", "/x", "/b", "from path: \"/x\": missing value: \"x\" does not exist")]
    [InlineData("copy", "/a", "/x/b", "path: \"/x/b\": missing value: \"x\" does not exist")]
    public void The_error_of_a_json_patch_names_the_operation_and_the_path(string op, string from, string path, string reason)
    {
        var patch = new JsonArray(new JsonObject { ["op"] = op, ["from"] = from, ["path"] = path });
        var error = Assert.Throws<PatchException>(() => JsonPatch.Apply(new JsonObject { ["a"] = new JsonArray(1) }, patch));
        Assert.Equal($"{op} operation does not apply: doc is missing {reason}", error.Message);
    }

    [Theory]
    [InlineData("""{"a":"b"}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"b","b":"c"}""", """{"a":null}""", """{"b":"c"}""")]
    [InlineData("""{"a":{"b":"c"}}""", """{"a":{"b":"d","c":null}}""", """{"a":{"b":"d"}}""")]
    [InlineData("""{"a":[{"b":"c"}]}""", """{"a":[1]}""", """{"a":[1]}""")]
    [InlineData("{}", """{"a":{"bb":{"ccc":null}}}""", """{"a":{"bb":{}}}""")]
    [InlineData("""{"a":"x"}""", """{"a":{"b":1}}""", """{"a":{"b":1}}""")]
    public void Merge_patch(string document, string patch, string result) =>
        Assert.Equal(result, Patched(PatchMediaTypes.Merge, document, patch));

    [Theory]
    // Elements merge by name; what the patch does not name stays, in its place.
    [InlineData(
        """{"spec":{"containers":[{"name":"a","image":"1"},{"name":"b","image":"2"}]}}""",
        """{"spec":{"containers":[{"name":"b","image":"3"}]}}""",
        """{"spec":{"containers":[{"name":"a","image":"1"},{"name":"b","image":"3"}]}}""")]
    [InlineData(
        """{"spec":{"containers":[{"name":"a","image":"1"}]}}""",
        """{"spec":{"containers":[{"$patch":"delete","name":"a"},{"name":"c","image":"3"}]}}""",
        """{"spec":{"containers":[{"name":"c","image":"3"}]}}""")]
    [InlineData(
        """{"spec":{"containers":[{"name":"a"},{"name":"b"}]}}""",
        """{"spec":{"containers":[{"$patch":"replace"},{"name":"c"}]}}""",
        """{"spec":{"containers":[{"name":"c"}]}}""")]
    [InlineData(
        """{"spec":{"containers":[{"name":"a"},{"name":"b"}]}}""",
        """{"spec":{"$setElementOrder/containers":[{"name":"b"},{"name":"a"}],"containers":[{"name":"a","image":"x"}]}}""",
        """{"spec":{"containers":[{"name":"b"},{"name":"a","image":"x"}]}}""")]
    [InlineData(
        """{"spec":{"containers":[{"name":"a","args":["1","2"]}]}}""",
        """{"spec":{"containers":[{"name":"a","args":["3"]}]}}""",
        """{"spec":{"containers":[{"name":"a","args":["3"]}]}}""")]
    [InlineData(
        """{"metadata":{"finalizers":["a","b"]}}""",
        """{"metadata":{"$deleteFromPrimitiveList/finalizers":["a"],"finalizers":["c"]}}""",
        """{"metadata":{"finalizers":["c","b"]}}""")]
    [InlineData(
        """{"spec":{"volumes":[{"name":"v","emptyDir":{}}]}}""",
        """{"spec":{"volumes":[{"$retainKeys":["name","hostPath"],"name":"v","hostPath":{"path":"/x"}}]}}""",
        """{"spec":{"volumes":[{"name":"v","hostPath":{"path":"/x"}}]}}""")]
    [InlineData(
        """{"metadata":{"labels":{"a":"1","b":"2"}}}""",
        """{"metadata":{"labels":{"$patch":"replace","c":"3"},"annotations":{"x":null,"y":"1"}}}""",
        """{"metadata":{"labels":{"c":"3"},"annotations":{"y":"1"}}}""")]
    [InlineData(
        """{"spec":{"containers":[{"name":"a","env":[{"name":"X","value":"1"}]}]}}""",
        """{"spec":{"containers":[{"name":"a","env":[{"name":"Y","value":"2"},{"name":"X","value":null,"valueFrom":{"fieldRef":{"fieldPath":"metadata.name"}}}]}]}}""",
        """{"spec":{"containers":[{"name":"a","env":[{"name":"Y","value":"2"},{"name":"X","valueFrom":{"fieldRef":{"fieldPath":"metadata.name"}}}]}]}}""")]
    [InlineData(
        """{"spec":{"containers":[{"name":"a","env":[{"name":"A","value":"1"},{"name":"B"},{"name":"A","value":"2"}]}]}}""",
        """{"spec":{"containers":[{"name":"a","env":[{"name":"A","value":"3"},{"name":"A","$patch":"delete"}]}]}}""",
        """{"spec":{"containers":[{"name":"a","env":[{"name":"A","value":"3"},{"name":"B"}]}]}}""")]
    [InlineData("""{"spec":{}}""", """{"spec":{"affinity":{"nodeAffinity":{"$patch":"delete"}}}}""", """{"spec":{"affinity":{}}}""")]
    public void Strategic_merge_patch(string document, string patch, string result) =>
        Assert.True(
            JsonNode.DeepEquals(JsonNode.Parse(result), JsonNode.Parse(Patched(PatchMediaTypes.StrategicMerge, document, patch))),
            Patched(PatchMediaTypes.StrategicMerge, document, patch));

    [Fact]
    public void Two_ports_of_one_number_follow_the_merge_key()
    {
        var schema = SchemaRegistry.For<Service>();
        var patched = PatchBody.Parse(PatchMediaTypes.StrategicMerge, """{"spec":{"ports":[{"port":80,"targetPort":9}]}}"""u8)
            .Apply(Json("""{"spec":{"ports":[{"port":80,"name":"x"},{"port":81}]}}"""), schema);
        Assert.Equal("""{"spec":{"ports":[{"port":80,"name":"x","targetPort":9},{"port":81}]}}""", patched.ToJsonString());
    }

    [Theory]
    [InlineData("""{"spec":{"containers":[{"image":"x"}]}}""", "map: {\"image\":\"x\"} does not contain declared merge key: name")]
    [InlineData("""{"spec":{"$patch":"explode"}}""", "unknown patch type found in the map: \"explode\"")]
    public void A_bad_strategic_patch_is_refused(string patch, string words)
    {
        var error = Assert.Throws<StatusException>(
            () => Patched(PatchMediaTypes.StrategicMerge, """{"spec":{"containers":[{"name":"a"}]}}""", patch));
        Assert.Equal((500, words), (error.Code, error.Message));
    }

    [Fact]
    public void The_object_itself_is_never_changed()
    {
        var document = Json("""{"spec":{"containers":[{"name":"a","env":[]}]}}""");
        var before = document.ToJsonString();
        PatchBody.Parse(PatchMediaTypes.StrategicMerge, """{"spec":{"containers":[{"name":"a","image":"b"}]}}"""u8).Apply(document, Pods);
        PatchBody.Parse(PatchMediaTypes.Json, """[{"op":"remove","path":"/spec"}]"""u8).Apply(document, Pods);
        Assert.Equal(before, document.ToJsonString());
    }

    [Fact]
    public void A_custom_object_cannot_lose_its_kind()
    {
        var schema = OpenApiSchemaReader.ReadKind(default, new ApiKindAttribute("a.io", "v1", "A"), "");
        var patch = PatchBody.Parse(PatchMediaTypes.Merge, """{"kind":null}"""u8);
        Assert.Equal(422, Assert.Throws<StatusException>(() => patch.Apply(Json("""{"apiVersion":"a.io/v1","kind":"A"}"""), schema)).Code);
    }

    [Theory]
    [InlineData(PatchMediaTypes.StrategicMerge, """{"metadata":{"labels":"a"}}""", "cannot restore map from string in metadata.labels")]
    [InlineData(PatchMediaTypes.StrategicMerge, """{"spec":{"tolerations":1}}""", "cannot restore slice from int64 in spec.tolerations")]
    [InlineData(PatchMediaTypes.StrategicMerge, """{"spec":{"affinity":true}}""", "cannot restore struct from: bool in spec.affinity")]
    [InlineData(PatchMediaTypes.Merge, """{"metadata":{"labels":"a"}}""", "json: cannot unmarshal string into Go struct field")]
    public void A_value_of_another_shape_is_refused_in_the_words_of_its_patch_type(string type, string patch, string message)
    {
        var pod = Json("""{"apiVersion":"v1","kind":"Pod","metadata":{"labels":{"a":"b"}},"spec":{}}""");
        var error = Assert.Throws<StatusException>(
            () => PatchBody.Parse(type, Encoding.UTF8.GetBytes(patch)).ApplyAndDecode(pod, Pods, FieldValidation.Strict));
        Assert.Equal(422, error.Code);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private static string Patched(string kind, string document, string patch) =>
        PatchBody.Parse(kind, Encoding.UTF8.GetBytes(patch)).Apply(Json(document), Pods).ToJsonString();

    private static JsonObject Json(string text) => JsonNode.Parse(text)!.AsObject();
}
