using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Mvcc;

namespace MiniKube.Store.Tests.Mvcc;

public sealed class KeyTreeTests
{
    [Fact]
    public void The_tree_equals_a_sorted_dictionary_and_frozen_trees_never_change() =>
        Prop.ForAll<(byte, bool)[]>(steps =>
        {
            var tree = new KeyTree();
            var model = new SortedDictionary<int, long>();
            var frozen = new List<(KeyTreeNode Root, List<int> Keys)>();
            long version = 0;
            foreach (var (step, index) in steps.SelectMany(s => Enumerable.Range(0, 40).Select(i => (s.Item1 * 7 + i * 13, s.Item2)))
                .Select((s, i) => (s, i)))
            {
                var number = step.Item1 % 997;
                var key = Key(number);
                if (step.Item2 || !model.ContainsKey(number))
                {
                    tree.Set(new KeyHistory(key, new KeyVersion(++version, 0, 0, 1, 1, 0, 0)));
                    model[number] = version;
                }
                else
                {
                    tree.Remove(key);
                    model.Remove(number);
                }

                if (index % 50 == 0) frozen.Add((tree.Freeze(), [.. model.Keys]));
            }

            Assert.Equal(model.Count, tree.Count);
            Assert.Equal(model.Keys, Walk(tree.Root));
            Assert.All(model, m => Assert.Equal(m.Value, tree.Root.Find(Key(m.Key))!.Last.Main));
            Assert.All(frozen, f => Assert.Equal(f.Keys, Walk(f.Root)));
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Runs_of_ascending_keys_that_overlap_are_found_and_leave_frozen_trees_alone()
    {
        var (tree, model, random) = (new KeyTree(), new SortedSet<int>(), new Random(1));
        for (var run = 0; run < 300; run++)
        {
            var (frozen, keys) = run % 30 == 0 ? (tree.Freeze(), model.ToList()) : (new KeyTree().Root, []);
            for (int i = 0, number = random.Next(60_000), step = random.Next(1, 20); i < 100; i++, number += step)
            {
                Assert.Equal(!model.Add(number), tree.Find(Key(number)) is not null);
                tree.Set(new KeyHistory(Key(number), new KeyVersion(1, 0, 0, 1, 1, 0, 0)));
                if (random.Next(50) == 0 && model.Remove(number)) tree.Remove(Key(number));
            }

            Assert.Equal(keys, Walk(frozen));
        }

        Assert.Equal([.. model], Walk(tree.Root));
        Assert.All(model, number => Assert.NotNull(tree.Root.Find(Key(number))));
    }

    [Fact]
    public void Ascending_keys_fill_most_of_a_leaf()
    {
        var tree = new KeyTree();
        for (var i = 0; i < 1000; i++) tree.Set(new KeyHistory(Key(i), new KeyVersion(1, 0, 0, 1, 1, 0, 0)));
        Assert.Equal(56, tree.Root.Child(0).Count);
    }

    [Fact]
    public void A_cursor_covers_exactly_its_range()
    {
        var tree = new KeyTree();
        for (var i = 0; i < 500; i++) tree.Set(new KeyHistory(Key(i * 2), new KeyVersion(1, 0, 0, 1, 1, 0, 0)));
        for (var from = 0; from < 1000; from += 37)
        {
            var cursor = new KeyCursor(tree.Root, KeyRange.Of(ByteString.CopyFrom(Key(from)), ByteString.CopyFrom(Key(from + 100))));
            var keys = new List<int>();
            while (cursor.MoveNext()) keys.Add(Number(cursor.Current.Key));
            Assert.Equal(Enumerable.Range(from, 100).Where(n => n % 2 == 0 && n < 1000), keys);
        }
    }

    private static List<int> Walk(KeyTreeNode root)
    {
        var keys = new List<int>();
        var cursor = new KeyCursor(root, KeyRange.All);
        while (cursor.MoveNext()) keys.Add(Number(cursor.Current.Key));
        return keys;
    }

    private static byte[] Key(int number) => [(byte)(number >> 8), (byte)number];

    private static int Number(byte[] key) => (key[0] << 8) | key[1];
}
