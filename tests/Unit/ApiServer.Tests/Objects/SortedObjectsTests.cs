using System.Text;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ApiServer.Tests.Objects;

public sealed class SortedObjectsTests
{
    [Fact]
    public void BehavesLikeASortedMapUnderRandomChanges()
    {
        var random = new Random(7);
        var model = new SortedDictionary<string, StoredObject>(StringComparer.Ordinal);
        SortedObjects sorted = SortedObjects.Empty;
        for (int i = 0; i < 20_000; i++)
        {
            StoredObject obj = StoredObjects.ConfigMap($"ns-{random.Next(5)}", $"o{random.Next(2000)}", i + 1);
            if (random.Next(3) == 0)
            {
                model.Remove(obj.Key);
                sorted = sorted.Without(obj.Key);
            }
            else
            {
                model[obj.Key] = obj;
                sorted = sorted.With(obj);
            }
        }

        Assert.Equal(model.Count, sorted.Count);
        Assert.Equal(model.Values, sorted.Range());
        Assert.All(model, pair => Assert.Same(pair.Value, sorted.Find(pair.Key)));
        Assert.Equal(model.Values.Where(o => o.Namespace == "ns-3"), sorted.InNamespace("ns-3"));
    }

    [Fact]
    public void RangesAndCountsStayRightWhileADeepTreeIsEmptied()
    {
        var random = new Random(7);
        List<StoredObject> model = [.. Enumerable.Range(0, 9000).Select(i => StoredObjects.ConfigMap("n", $"o{i:D5}"))];
        var sorted = SortedObjects.From(model);
        while (model.Count > 0)
        {
            int at = random.Next(model.Count);
            string key = model[at].Key;
            model.RemoveAt(at);
            sorted = sorted.Without(key);

            Assert.Equal(at, sorted.CountBelow(key));
            Assert.True(model.Skip(at).Take(100).SequenceEqual(sorted.Range(key, model.ElementAtOrDefault(at + 100)?.Key)));
        }

        Assert.Single(sorted.With(StoredObjects.ConfigMap("a", "x")).Range());
    }

    [Fact]
    public void AHeldValueDoesNotChange()
    {
        var before = SortedObjects.From([StoredObjects.ConfigMap("a", "x"), StoredObjects.ConfigMap("a", "y")]);
        SortedObjects after = before.With(StoredObjects.ConfigMap("a", "z")).Without("a/x");

        Assert.Equal(["a/x", "a/y"], before.Range().Select(o => o.Key));
        Assert.Equal(["a/y", "a/z"], after.Range().Select(o => o.Key));
    }

    [Fact]
    public void ANamespaceIsNotMixedUpWithOneThatItsNameBegins()
    {
        SortedObjects sorted = SortedObjects.Empty
            .With(StoredObjects.ConfigMap("a-b", "x")).With(StoredObjects.ConfigMap("a", "x")).With(StoredObjects.ConfigMap("ab", "x"));

        Assert.Equal(["a/x"], sorted.InNamespace("a").Select(o => o.Key));
        Assert.Equal(3, sorted.InNamespace("").Count());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(127)]
    [InlineData(128)]
    [InlineData(1000)]
    public void ARangeStartsInTheMiddleOfLeaves(int count)
    {
        var sorted = SortedObjects.From([.. Enumerable.Range(0, count).Select(i => StoredObjects.ConfigMap("n", $"o{i:D5}"))]);
        for (int from = 0; from < count; from += 61)
            Assert.Equal(count - from, sorted.Range($"n/o{from:D5}").Count());
    }

    [Fact]
    public void KeysAreComparedByTheirUtf8Bytes()
    {
        string[] parts = ["", "\0", "a", "z", "\u00E9", "\uD7FF", "\uE000", "\uFFFF", "\U00010000", "\U0001F600", "\U0001F601"];
        string[] keys = [.. parts.SelectMany(first => parts.Select(second => $"default/object-{first}{second}"))];

        Assert.All(keys, left => Assert.All(keys, right => Assert.Equal(
            Math.Sign(Encoding.UTF8.GetBytes(left).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(right))),
            Math.Sign(SortedObjects.CompareKeys(left, right)))));
    }

    [Fact]
    public void ObjectsInTheOrderOfTheStoreAreFoundAndPaged()
    {
        string[] prefixes = ["a", "\uFF5E", "\U0001F600"];
        StoredObject[] objects =
            [.. prefixes.SelectMany(prefix => Enumerable.Range(0, 50).Select(i => StoredObjects.ConfigMap("n", $"{prefix}{i:D2}")))];
        var sorted = SortedObjects.From(objects);

        for (int i = 0; i < objects.Length; i++)
        {
            Assert.Same(objects[i], sorted.Find(objects[i].Key));
            Assert.Equal(objects.Take(i), sorted.Range(to: objects[i].Key));
            Assert.Equal(objects.Skip(i + 1), sorted.Range(objects[i].Key + "\0"));
        }
    }
}
