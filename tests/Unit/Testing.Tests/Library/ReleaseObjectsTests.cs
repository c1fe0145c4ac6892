using System.Text.Json.Nodes;
using MiniKube.Testing.Objects;

namespace MiniKube.Testing.Tests.Library;

public sealed class ReleaseObjectsTests
{
    [Fact]
    public void A_patch_has_only_what_the_new_manifest_changes_adds_or_drops() => Assert.Equal(
        """{"spec":{"dropped":null,"list":[1],"added":{"a":1}}}""",
        ReleaseObjects.MergePatch(Parse("""{"kind":"A","spec":{"same":[1],"dropped":1,"list":[1,2]}}"""),
            Parse("""{"kind":"A","spec":{"same":[1],"list":[1],"added":{"a":1}}}""")).ToJsonString());

    [Fact]
    public void An_upgrade_deletes_what_the_new_release_lacks_but_no_definition_and_nothing_that_asks_to_be_kept()
    {
        var old = new ReleaseObjects(
        [
            Of("Service", "dropped"), Of("Service", "same"), Of("CustomResourceDefinition", "widgets"), Of("Namespace", "shop"),
            Of("Secret", "kept", ""","annotations":{"helm.sh/resource-policy":"keep"}"""), Of("Service", "moved"),
        ], "shop");
        var next = new ReleaseObjects(
            [Of("Service", "same", ",\"namespace\":\"shop\""), Of("Service", "moved", ",\"namespace\":\"b\"")], "shop");

        Assert.Equal(["moved", "dropped"], old.DroppedBy(next).Select(item => item.Name));
    }

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();

    private static Manifest Of(string kind, string name, string metadata = "") =>
        Manifest.Of("test", Parse($$"""{"apiVersion":"v1","kind":"{{kind}}","metadata":{"name":"{{name}}"{{metadata}} } }"""));
}
